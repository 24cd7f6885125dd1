package milena.testkit.recipes;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares the Java code in a page of the manual with the tests that run it. */
public final class Recipes {
  private static final Pattern JAVA_BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  private Recipes() {}

  /** Fails unless each Java block of the page is part of a source file in these directories. */
  public static void assertAllAreIn(String page, String... directories) throws IOException {
    StringBuilder sources = new StringBuilder();
    for (String directory : directories) {
      try (Stream<Path> files = Files.walk(Path.of(directory))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
          sources.append(withoutSpace(Files.readString(file)));
        }
      }
    }
    List<String> recipes =
        JAVA_BLOCK
            .matcher(Files.readString(Path.of(page)))
            .results()
            .map(block -> block.group(1))
            .toList();
    assertFalse(recipes.isEmpty());
    recipes.forEach(recipe -> assertTrue(recipe, sources.indexOf(withoutSpace(recipe)) >= 0));
  }

  private static String withoutSpace(String text) {
    return text.replaceAll("\\s", "");
  }
}
