package milena.it.project;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** PIT ignores a pattern that matches nothing, so moved code would drop out of it unnoticed. */
public class MutationProfileTest extends JUnitSuite {
  @Test
  public void everyPatternMatchesAClass() throws IOException {
    assertEquals(List.of(), unmatched("classes", Path.of("src/main/java")));
    assertEquals(List.of(), unmatched("tests", Path.of("src/test/java")));
  }

  private static List<String> unmatched(String element, Path sources) throws IOException {
    List<String> globs =
        Pattern.compile("<" + element + ">(.*)</")
            .matcher(Files.readString(Path.of("pom.xml")))
            .results()
            .map(match -> match.group(1))
            .toList();
    assertFalse(globs.isEmpty());
    try (Stream<Path> files = Files.walk(sources)) {
      List<String> classes =
          files
              .map(file -> sources.relativize(file).toString())
              .filter(name -> name.endsWith(".java"))
              .map(name -> name.replace(".java", "").replace(File.separatorChar, '.'))
              .toList();
      return globs.stream()
          .filter(
              glob ->
                  classes.stream()
                      .noneMatch(
                          Pattern.compile(glob.replace(".", "\\.").replace("*", ".*"))
                              .asMatchPredicate()))
          .toList();
    }
  }
}
