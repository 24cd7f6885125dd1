package milena.testing;

import static org.junit.Assert.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Maven ignores a pattern that matches nothing, so a test could drop out of its area unnoticed. */
public class AreasTest extends JUnitSuite {
  private static final Path AREAS = Path.of("src/test/areas");
  private static final Path SOURCES = Path.of("src/test/java");

  @Test
  public void everyTestClassIsInAnArea() throws IOException {
    Predicate<String> inAnArea =
        patterns().stream().map(AreasTest::matcher).reduce(Predicate::or).orElseThrow();
    assertEquals(List.of(), testClasses().stream().filter(inAnArea.negate()).toList());
  }

  @Test
  public void everyPatternMatchesATestClass() throws IOException {
    List<String> classes = testClasses();
    assertEquals(
        List.of(),
        patterns().stream().filter(each -> classes.stream().noneMatch(matcher(each))).toList());
  }

  @Test
  public void theContributorsGuideListsExactlyTheAreas() throws IOException {
    assertEquals(
        areas(),
        Pattern.compile("(?m)^\\| `(\\w+)` \\|")
            .matcher(Files.readString(Path.of("CONTRIBUTING.md")))
            .results()
            .map(row -> row.group(1))
            .sorted()
            .toList());
  }

  private static Predicate<String> matcher(String pattern) {
    return Pattern.compile(pattern.replace("**/*", ".+").replace("*", "[^/]*")).asMatchPredicate();
  }

  private static List<String> areas() throws IOException {
    try (Stream<Path> files = Files.list(AREAS)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static List<String> patterns() throws IOException {
    List<String> all = new ArrayList<>();
    for (String area : areas()) {
      all.addAll(Files.readAllLines(AREAS.resolve(area)));
    }
    return all;
  }

  private static List<String> testClasses() throws IOException {
    try (Stream<Path> files = Files.walk(SOURCES)) {
      return files
          .map(file -> SOURCES.relativize(file).toString().replace(File.separatorChar, '/'))
          .filter(name -> name.matches(".*(Test|IT)\\.java"))
          .map(name -> name.replace(".java", ""))
          .toList();
    }
  }
}
