package milena.docs;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import akka.actor.Actor;
import akka.actor.typed.Behavior;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.testing.ProductClasses;
import milena.testing.Slow;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Checks the links of all Markdown files, and that the pages about the code match the code. */
public class DocumentsTest extends JUnitSuite {
  private static final Set<String> OF_LIBRARIES =
      Set.of(
          "Authorizer",
          "ClusterMetadataAuthorizer",
          "ConnectException",
          "EmbeddedKafkaCondition",
          "Exit",
          "LocalActorRefProvider",
          "NetworkClient",
          "ReferenceCountedOpenSslContext",
          "StandardAuthorizer");

  private static String page(String name) throws IOException {
    return Files.readString(Path.of(name));
  }

  private static String section(String page, String heading) {
    int from = page.indexOf("## " + heading);
    return page.substring(from, page.indexOf("\n## ", from));
  }

  private static List<String> all(String pattern, String text) {
    List<String> found =
        Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
    assertFalse("Nothing matches " + pattern, found.isEmpty());
    return found;
  }

  @Test
  @Category(Slow.class)
  public void theNamedClassesExist() throws IOException {
    Set<String> named =
        new TreeSet<>(
            all(
                "(?<=`)[A-Z][a-z]\\w+(?=[`.])",
                page("docs/architecture.md")
                    + page("docs/internals/actors.md")
                    + page("docs/reference/limits.md")
                    + page("docs/internals/limits.md")
                    + page("docs/internals/changing.md")));
    named.removeAll(OF_LIBRARIES);
    ProductClasses.get().forEach(type -> named.remove(type.getSimpleName()));
    try (var tests = Files.walk(Path.of("src/test/java"))) {
      tests.forEach(file -> named.remove(file.getFileName().toString().replace(".java", "")));
    }
    assertEquals(Set.of(), named);
  }

  @Test
  @Category(Slow.class)
  public void everyActorIsListed() throws IOException {
    String actors = section(page("docs/internals/actors.md"), "Actors");
    Set<String> missing =
        ProductClasses.get().stream()
            .filter(DocumentsTest::isActor)
            .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
            .filter(name -> !actors.contains("`" + name + "`"))
            .collect(Collectors.toSet());
    assertEquals(Set.of(), missing);
  }

  private static boolean isActor(JavaClass type) {
    return type.isAssignableTo(Behavior.class)
        || type.isAssignableTo(Actor.class)
        || type.getMethods().stream()
            .filter(method -> method.getModifiers().contains(JavaModifier.STATIC))
            .anyMatch(method -> method.getRawReturnType().isEquivalentTo(Behavior.class));
  }

  @Test
  @Category(Slow.class)
  public void theLayersIncludeEveryPackage() throws IOException {
    String layers = section(page("docs/architecture.md"), "Layers");
    Set<String> missing =
        ProductClasses.get().stream()
            .map(type -> "milena." + type.getPackageName().split("\\.")[1])
            .filter(name -> !layers.contains(Markdown.code(name)))
            .collect(Collectors.toSet());
    assertEquals(Set.of(), missing);
  }

  @Test
  public void theIndexLinksToEveryPage() throws IOException {
    Path index = Path.of("docs/README.md");
    List<Path> missing = new ArrayList<>(markdownFiles("docs", Integer.MAX_VALUE));
    missing.remove(index);
    Markdown.relativeLinks(Files.readString(index))
        .forEach(link -> missing.remove(index.resolveSibling(link)));
    assertEquals(List.of(), missing);
  }

  @Test
  public void relativeLinksAndAnchorsResolve() throws IOException {
    List<Path> files = new ArrayList<>(markdownFiles(".", 1));
    for (String directory : List.of("docs", "bench", "deploy", "examples", "src")) {
      files.addAll(markdownFiles(directory, Integer.MAX_VALUE));
    }
    List<String> broken = new ArrayList<>();
    for (Path file : files) {
      for (String link : Markdown.relativeLinks(Files.readString(file))) {
        if (!resolves(file, link)) {
          broken.add(file + ": " + link);
        }
      }
    }
    assertEquals(List.of(), broken);
  }

  private static boolean resolves(Path file, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? file : file.resolveSibling(parts[0]);
    return Files.exists(target)
        && (parts.length == 1 || Markdown.anchors(Files.readString(target)).contains(parts[1]));
  }

  /** Lists the project's own pages, without those of downloaded dependencies. */
  private static List<Path> markdownFiles(String directory, int depth) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(directory), depth)) {
      return files
          .filter(file -> file.toString().endsWith(".md"))
          .filter(file -> !file.toString().matches(".*/(node_modules|site-packages|target)/.*"))
          .toList();
    }
  }
}
