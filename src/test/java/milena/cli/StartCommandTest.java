package milena.cli;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import milena.node.SettingsReport;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import picocli.CommandLine;

public class StartCommandTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void checksAFileAndStartsNothing() throws Exception {
    Path data = folder.getRoot().toPath().resolve("data");
    Path file = folder.getRoot().toPath().resolve("server.properties");
    Files.writeString(
        file,
        "process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n"
            + "controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@localhost:9093\n"
            + "num.partition=3\nnum.io.threads=9\nlog.dirs="
            + data);
    assertEquals(
        "warning: num.partition is unknown and ignored. Did you mean"
            + " num.partitions?\n"
            + "warning: num.io.threads is accepted and has no effect: threads follow from the"
            + " number of cores.\n"
            + "A node can start with these settings.\n",
        check(0, file));
    assertTrue(
        check(1, file, "--set", "num.partitions=0", "--set", "log.dirs=")
            .startsWith("error: log.dirs is given without a value\nerror: num.partitions: "));
    assertFalse(Files.exists(data));
  }

  @Test
  public void withoutTheScriptItFindsTheApplicationConfOfItsDirectory() throws Exception {
    Path home = folder.getRoot().toPath();
    Files.writeString(
        home.resolve("application.conf"),
        """
      milena.broker {
        process.roles = [broker, controller]
        node.id = 1
        listeners = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"
        controller.listener.names = CONTROLLER
        controller.quorum.voters = "1@127.0.0.1:0"
        log.dirs = "%s"
      }
      """
            .formatted(home.resolve("data")));
    Properties before = (Properties) System.getProperties().clone();
    System.setProperty("milena.home", home.toString());
    try {
      assertEquals(
          new SettingsReport(List.of(), List.of()),
          StartCommand.builder(Optional.empty(), Map.of()).check());
    } finally {
      System.setProperties(before);
    }
  }

  private static String check(int exitCode, Path file, String... more) {
    StringWriter said = new StringWriter();
    CommandLine command = new CommandLine(new StartCommand()).setOut(new PrintWriter(said));
    String[] arguments = new String[3 + more.length];
    arguments[0] = "--check";
    arguments[1] = "--config";
    arguments[2] = file.toString();
    System.arraycopy(more, 0, arguments, 3, more.length);
    assertEquals(exitCode, command.execute(arguments));
    return said.toString();
  }
}
