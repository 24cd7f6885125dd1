package milena.chaos.process;

import static org.junit.Assert.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import milena.it.fixture.StockTool;

/** Builds the node of the last release in docs/internals/formats.md, from the git history. */
public final class PreviousRelease {
  private static final Pattern RELEASE =
      Pattern.compile("(?m)^\\| \\d+\\.\\d+ \\| (\\p{XDigit}{7,}) \\|");

  private PreviousRelease() {}

  /** Returns the release's directory, for {@link NodeProcess#use}. */
  public static Path build() throws IOException {
    String formats = Files.readString(NodeProcess.PROJECT.resolve("docs/internals/formats.md"));
    String commit =
        RELEASE.matcher(formats).results().reduce((older, newer) -> newer).orElseThrow().group(1);
    Path home = Files.createDirectories(NodeProcess.PROJECT.resolve("target/release-" + commit));
    if (!Files.exists(home.resolve("pom.xml"))) {
      String unpack = "set -o pipefail; git archive $0 | tar -x -C \"$1\"";
      StockTool.run("", NodeProcess.PROJECT, List.of("bash", "-c", unpack, commit, home.toString()))
          .succeeded();
    }
    // This command builds the node if necessary.
    run(home, "dev", "--help");
    assertNotEquals(run(NodeProcess.PROJECT, "version"), run(home, "version"));
    return home;
  }

  private static String run(Path home, String... arguments) {
    List<String> command = new ArrayList<>(List.of(home.resolve("bin/milena").toString()));
    command.addAll(List.of(arguments));
    return StockTool.run("", command).succeeded();
  }
}
