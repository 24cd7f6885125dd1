package milena.cli.client;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Groups cluster subcommands, and also accepts their connection options before the subcommand. */
@Command(mixinStandardHelpOptions = true, sortOptions = false, usageHelpAutoWidth = true)
public abstract class ClusterCommandGroup extends CommandGroup {
  @Mixin ClusterOptions cluster;
}
