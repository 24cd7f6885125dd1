package milena.cli.client;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A command with subcommands that takes the connection options before the subcommand, too. */
@Command(mixinStandardHelpOptions = true, sortOptions = false, usageHelpAutoWidth = true)
public abstract class ClusterCommandGroup extends CommandGroup {
  @Mixin ClusterOptions cluster;
}
