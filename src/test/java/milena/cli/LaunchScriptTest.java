package milena.cli;

import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;
import picocli.CommandLine.Command;

public class LaunchScriptTest extends JUnitSuite {
  /** {@code bin/milena} rejects a command that its usage text lacks, before it starts a JVM. */
  @Test
  public void theScriptKnowsEveryCommand() throws Exception {
    String script = Files.readString(Path.of("bin/milena"));
    for (Class<?> command : Main.class.getAnnotation(Command.class).subcommands()) {
      String name = command.getAnnotation(Command.class).name();
      assertTrue(name + " is explained", script.contains("\n  " + name + " "));
    }
  }
}
