package milena.cli;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import milena.node.CannotStart;
import milena.node.MilenaNode;
import milena.node.SettingsReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs one node until it is stopped. */
@Command(
    name = "start",
    description = {
      "Runs a node. SIGTERM or Ctrl-C stops it cleanly.",
      "Without --config, it reads config/server.properties in the installation directory.",
      "Settings that the file omits come from application.conf."
    },
    mixinStandardHelpOptions = true)
final class StartCommand implements Callable<Integer> {
  private static final String APPLICATION_CONF = "milena.application-conf";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Kafka's server.properties (KRaft), or a HOCON file (.conf).")
  private Path file;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A setting that overrides the file's. Repeatable.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--check",
      description = {
        "Only validate the settings: list errors and settings that have no effect.",
        "Exit code 1 if a node can't start with them."
      })
  private boolean check;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    return check ? check() : run(Optional.ofNullable(file), settings);
  }

  private int check() {
    SettingsReport report = builder(Optional.ofNullable(file), settings).check();
    PrintWriter out = spec.commandLine().getOut();
    report.problems().forEach(each -> out.println("error: " + each));
    report.warnings().forEach(each -> out.println("warning: " + each));
    boolean good = report.problems().isEmpty();
    out.println(
        good ? "A node can start with these settings." : "A node can't start with these settings.");
    return good ? 0 : 1;
  }

  static int run(Optional<Path> file, Map<String, String> settings) throws InterruptedException {
    return ProcessNode.run(builder(file, settings), node -> {});
  }

  /** Configures a node from these options. */
  static MilenaNode.Builder builder(Optional<Path> file, Map<String, String> settings) {
    MilenaNode.Builder builder = MilenaNode.builder();
    file.ifPresentOrElse(builder::configFile, () -> readStandardFiles(builder, settings));
    settings.forEach(builder::config);
    return builder;
  }

  private static void readStandardFiles(MilenaNode.Builder builder, Map<String, String> settings) {
    Path home = Path.of(System.getProperty("milena.home", "."));
    Path conf = home.resolve("application.conf");
    Path standard = home.resolve("config/server.properties");
    String named = settings.getOrDefault(APPLICATION_CONF, System.getProperty(APPLICATION_CONF));
    if (Files.exists(conf) && (named == null || named.equals(conf.toString()))) {
      // The node adds the standard file to it, unless it describes the node by itself.
      builder.configFile(conf);
      if (named == null) { // as without bin/milena
        builder.config(APPLICATION_CONF, conf.toString());
      }
    } else if (Files.exists(standard)) {
      builder.configFile(standard);
    } else {
      throw new CannotStart("There is no " + standard + ": name the settings file with --config.");
    }
  }
}
