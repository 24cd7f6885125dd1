package milena.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.cli.client.Confirmation;
import milena.node.recovery.Recovery;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Rebuilds a cluster's metadata from the disks that are left. */
@Command(
    name = "recover",
    description = {
      "Recovers a cluster that has lost its controller quorum or its metadata.",
      "Stop all nodes. Run the command with --prepare on all surviving nodes except one controller,"
          + " and then with their inventories on that controller. No file is deleted."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  milena recover --config server.properties --prepare node2.json",
      "  milena recover --config server.properties node2.json node3.json"
    })
final class RecoverCommand implements Runnable {
  @Parameters(
      paramLabel = "INVENTORY",
      description = "The files that --prepare wrote on the other nodes.")
  private List<Path> inventories = List.of();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "The settings with which the node will start.")
  private Path file;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A setting that overrides the file's. Repeatable.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--prepare",
      paramLabel = "INVENTORY",
      description =
          "Prepare this node for a recovery on another node, and write what it has to this file.")
  private Path prepared;

  @Option(names = "--dry-run", description = "Only show what was found.")
  private boolean isDryRun;

  @Mixin private Confirmation confirmation;
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    if (prepared != null && !inventories.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--prepare writes one inventory, and reads none.");
    }
    // A node's INFO lines are only noise in this command.
    ((Logger) LoggerFactory.getLogger("milena")).setLevel(Level.WARN);
    Recovery recovery =
        new Recovery(file, settings, spec.commandLine().getOut()::println, this::mayProceed);
    if (prepared != null) {
      recovery.prepare(prepared);
    } else {
      recovery.recover(inventories);
    }
  }

  private boolean mayProceed(String effect) {
    if (!isDryRun) {
      confirmation.require(effect, "yes");
    }
    return !isDryRun;
  }
}
