package milena.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import milena.node.KafkaImport;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Takes over the log directories of a node of Apache Kafka. */
@Command(
    name = "import",
    description = {
      "Imports the log directories of a cleanly stopped Apache Kafka 4 node, in place.",
      "Kafka can't open them afterwards: copy them first, or take a snapshot of the disk."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  milena import --config server.properties --check",
      "  milena import --config server.properties"
    })
final class ImportCommand implements Callable<Integer> {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "Kafka's server.properties. Start Milena with the same file afterwards.")
  private Path file;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A setting that overrides the file's. Repeatable.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--check",
      description = {
        "Only report the contents, and anything that Milena can't import.",
        "Exit code 1 if the import is not possible."
      })
  private boolean check;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    // A node's INFO lines are only noise in this command.
    ((Logger) LoggerFactory.getLogger("milena")).setLevel(Level.WARN);
    PrintWriter out = spec.commandLine().getOut();
    try (KafkaImport data = KafkaImport.open(file, settings)) {
      out.println(data.contents());
      data.losses().forEach(each -> out.println("note: " + each));
      if (!check) {
        data.run();
        out.println("Done. Start this node with 'milena start --config " + file + "'.");
        return 0;
      }
      data.obstacles().forEach(each -> out.println("error: " + each));
      boolean good = data.obstacles().isEmpty();
      out.println(good ? "Milena can import this node." : "Milena can't import this node.");
      return good ? 0 : 1;
    }
  }
}
