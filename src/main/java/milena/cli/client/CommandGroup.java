package milena.cli.client;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Groups subcommands. Their common options may also precede the subcommand. */
public abstract class CommandGroup implements Runnable {
  @Option(names = "--json", description = "Print JSON instead of tables and text.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Whether {@code --json} stood before the subcommand. */
  public static boolean isJson(CommandSpec verb) {
    return verb.parent().userObject() instanceof CommandGroup noun && noun.json;
  }

  @Override
  public final void run() {
    throw new ParameterException(
        spec.commandLine(),
        "'"
            + spec.qualifiedName()
            + "' needs one of: "
            + String.join(", ", spec.subcommands().keySet())
            + " (see '"
            + spec.qualifiedName()
            + " --help')");
  }
}
