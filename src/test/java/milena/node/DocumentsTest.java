package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import akka.actor.Actor;
import akka.actor.typed.Behavior;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The pages about the code name what is there, and all of it where they say so. */
public class DocumentsTest extends JUnitSuite {
  private static final Set<String> OF_LIBRARIES = Set.of("Error", "Authorizer", "NetworkClient");

  private static JavaClasses product;

  @BeforeClass
  public static void readClasses() {
    product = new ClassFileImporter().importPath("target/classes");
  }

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
    assertFalse("nothing is like " + pattern, found.isEmpty());
    return found;
  }

  @Test
  public void theClassesThatTheyNameExist() throws IOException {
    Set<String> named =
        new TreeSet<>(
            all(
                "(?<=`)[A-Z][a-z]\\w+(?=[`.])",
                page("docs/architecture.md") + page("docs/changing.md")));
    named.removeAll(OF_LIBRARIES);
    product.forEach(type -> named.remove(type.getSimpleName()));
    try (var tests = Files.walk(Path.of("src/test/java"))) {
      tests.forEach(file -> named.remove(file.getFileName().toString().replace(".java", "")));
    }
    assertEquals(Set.of(), named);
  }

  @Test
  public void noWayPassesAClassTwice() throws IOException {
    for (String way : all("`[\\w.]+`(\\s+→\\s+`[\\w.]+`)+", page("docs/architecture.md"))) {
      List<String> classes = all("[\\w.]+", way);
      assertEquals(way, classes.size(), new HashSet<>(classes).size());
    }
  }

  @Test
  public void theArchitectureListsEveryActor() throws IOException {
    String actors = section(page("docs/architecture.md"), "Actors");
    Set<String> missing =
        product.stream()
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
  public void thePictureOfTheReadmeHasEveryPackage() throws IOException {
    String picture = section(page("README.md"), "How it is built inside");
    Set<String> missing =
        product.stream()
            .map(type -> "milena." + type.getPackageName().split("\\.")[1])
            .filter(name -> !picture.contains(name + " "))
            .collect(Collectors.toSet());
    assertEquals(Set.of(), missing);
  }
}
