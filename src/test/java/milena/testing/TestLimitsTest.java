package milena.testing;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import org.junit.Assert;
import org.junit.Test;
import org.junit.runner.Description;
import org.scalatestplus.junit.JUnitSuite;

/** The fast tests need only a JDK, and no test hangs the build. Run this class with Maven. */
public class TestLimitsTest extends JUnitSuite {
  @Test
  public void aFastTestCannotStartOrProbeAnInstalledProgram() {
    Assert.assertThrows(AssertionError.class, () -> StockTool.run("", List.of("true")));
    Assert.assertThrows(AssertionError.class, () -> Installed.isPresent(Installed.PYTHON, "-V"));
  }

  @Test
  public void onlySlowClassesStartProcessesWithoutTheCheck() throws IOException {
    Pattern start = Pattern.compile("new ProcessBuilder\\(|getRuntime\\(\\)\\s*\\.exec\\(");
    Pattern slow = Pattern.compile("\n@Category\\((Slow|Extended)\\.class\\)");
    List<String> unchecked = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String source = Files.readString(file);
        if (start.matcher(source).find() && !slow.matcher(source).find()) {
          unchecked.add(file.getFileName().toString());
        }
      }
    }
    assertEquals(List.of("Programs.java"), unchecked);
  }

  @Test
  public void aSpinningTestIsStoppedAndNamed() {
    String java = System.getProperty("java.home") + "/bin/java";
    String classPath = System.getProperty("java.class.path");
    StockTool run =
        StockTool.run(
            "", List.of(java, "-Dtest.timeout.ms=100", "-cp", classPath, Spinning.class.getName()));

    assertEquals(1, run.exitCode());
    assertTrue(run.errors(), run.errors().contains("Spinning) did not finish within 100 ms"));
    assertTrue(run.errors(), run.errors().contains("Spinning.main("));
  }

  static final class Spinning {
    public static void main(String[] args) {
      new TestLimits().testStarted(Description.createTestDescription(Spinning.class, "spins"));
      while (true) {
        Thread.onSpinWait();
      }
    }
  }
}
