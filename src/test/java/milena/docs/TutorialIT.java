package milena.docs;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import milena.node.FreePorts;
import milena.testing.ShortLivedNodes;
import milena.testing.Slow;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Runs the {@code bash} blocks of docs/tutorial.md in one shell, on free ports. Every command must
 * succeed, and a {@code text} block must be the end of the preceding block's standard output.
 */
@Category(Slow.class)
public class TutorialIT extends JUnitSuite {
  private static final Pattern BLOCK = Pattern.compile("(?s)```(bash|text)\n(.*?)```");
  private static final Pattern PORT = Pattern.compile("\\b9\\d{3}\\b");
  private static final int FIRST_PORT = 9092;
  private static final String FINISHED = "-- finished --";
  private static final String FAILED = "-- failed --";

  @Rule public final TemporaryFolder directory = new TemporaryFolder();

  private Process shell;
  private Path errors;

  @Before
  public void openShell() throws IOException {
    Path script = directory.newFolder("bin").toPath().resolve("milena");
    Files.createSymbolicLink(script, Path.of("bin/milena").toAbsolutePath());
    errors = directory.newFile().toPath();
    ProcessBuilder builder =
        new ProcessBuilder("bash").directory(directory.getRoot()).redirectError(errors.toFile());
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.matches("(?i)(KAFKA|MILENA|JMX)_.*|.*_proxy"));
    ShortLivedNodes.tune(builder);
    shell = builder.start();
    // With set -e, the shell would exit after a failure and orphan the nodes.
    run("set -o pipefail; trap 'echo " + FAILED + "' ERR");
  }

  @After
  public void killShellAndNodes() {
    List<ProcessHandle> children = shell.descendants().toList();
    shell.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  @Test(timeout = 600_000)
  public void theCommandsWorkAsDescribed() throws IOException {
    String page = withFreePorts(Files.readString(Path.of("docs/tutorial.md")));
    String output = "";
    boolean isConsoleChecked = false;
    for (MatchResult block : BLOCK.matcher(page).results().toList()) {
      String text = block.group(2);
      if (block.group(1).equals("text")) {
        assertTrue("Expected " + text + "but got " + output, output.endsWith(text));
      } else {
        output = run(text);
      }
      if (text.startsWith("console=")) {
        checkConsoleAndMetrics();
        isConsoleChecked = true;
      }
    }
    assertTrue("The tutorial opens the console", isConsoleChecked);
  }

  /** A real scrape also finds metrics that {@link MetricsTables} has overlooked. */
  private void checkConsoleAndMetrics() throws IOException {
    assertTrue(run("curl -sf $console/").contains("<title>"));
    String reference = Files.readString(Path.of("docs/reference/metrics.md"));
    List<String> names =
        Markdown.find("# HELP (\\w+)", run("curl -sf $console/metrics?partitions=true"));
    assertFalse(names.isEmpty());
    assertEquals(
        "Missing in docs/reference/metrics.md",
        List.of(),
        names.stream().filter(name -> !reference.contains(Markdown.code(name))).toList());
  }

  /** Shifts all ports by the same distance, because the tutorial computes some of them. */
  private static String withFreePorts(String page) {
    int shift = FreePorts.withOffsets(0, 1, 2, 100, 101, 102, 312, 313, 314) - FIRST_PORT;
    return PORT.matcher(page).replaceAll(port -> "" + (Integer.parseInt(port.group()) + shift));
  }

  private String run(String commands) throws IOException {
    shell
        .outputWriter()
        .append("{\n%s\n} </dev/null\necho %s\n".formatted(commands, FINISHED))
        .flush();
    StringBuilder output = new StringBuilder();
    String line;
    while ((line = shell.inputReader().readLine()) != null && !line.endsWith(FINISHED)) {
      output.append(line).append('\n');
    }
    assertTrue(
        commands + output + Files.readString(errors), line != null && output.indexOf(FAILED) < 0);
    return output.toString();
  }
}
