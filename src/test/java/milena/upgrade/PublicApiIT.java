package milena.upgrade;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtMember;
import javassist.bytecode.AnnotationDefaultAttribute;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Programs that follow the last release's manual still compile and link.
 *
 * <p>{@code api.jar} has the types of that release's Javadoc, and {@code manual-words.txt} the
 * words of its manual and examples. A member may change only if its name is not among them, or if
 * its signature has an internal type. The manual also promises Alpakka Kafka's names, so the
 * members of a class that Alpakka has count as shown.
 */
public class PublicApiIT extends JUnitSuite {
  private static final Path RELEASE = Path.of("src/test/resources/milena/upgrade/0.7");

  /**
   * Types that may go. The changelog withdraws MilenaClient. The manual shows no type inside
   * Subscription, only others of the same names.
   */
  private static final Pattern WITHDRAWN =
      Pattern.compile("milena\\.streams\\.(MilenaClient|Subscription\\$).*");

  private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L(milena/[^;]+);");

  private final Set<String> words = new HashSet<>();
  private final Set<String> apiTypes = new HashSet<>();

  @Test
  public void whatTheManualShowsIsUnchanged() throws IOException {
    for (String line : Files.readAllLines(RELEASE.resolve("manual-words.txt"))) {
      words.add(line);
      words.add(line.replace("new ", ""));
    }
    List<JApiClass> released = compareWithRelease();
    released.forEach(type -> apiTypes.add(type.getFullyQualifiedName()));

    assertTrue("the API was found", apiTypes.contains("milena.node.MilenaNode"));
    assertEquals(
        "",
        released.stream()
            .flatMap(type -> broken(type).map(each -> type.getFullyQualifiedName() + ": " + each))
            .collect(Collectors.joining("\n")));
  }

  private static List<JApiClass> compareWithRelease() {
    Options options = Options.newDefault();
    options.addIncludeFromArgument(Optional.of("milena.node;milena.testkit;milena.streams"), false);
    options.addIgnoreMissingClassRegularExpression("milena\\..*");
    return new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
            .compare(
                new JApiCmpArchive(RELEASE.resolve("api.jar").toFile(), "released"),
                new JApiCmpArchive(new File("target/milena.jar"), "today"))
            .stream()
            .filter(type -> type.getOldClass().isPresent())
            .filter(type -> !WITHDRAWN.matcher(type.getFullyQualifiedName()).matches())
            .toList();
  }

  private Stream<String> broken(JApiClass type) {
    String name = type.getFullyQualifiedName();
    String simpleName = name.replaceAll(".*[.$]", "");
    boolean isAlpakkas =
        name.startsWith("milena.streams.")
            && ClassLoader.getSystemResource(
                    name.replace("milena.streams", "akka.kafka").replace('.', '/') + ".class")
                != null;
    List<String> broken = new ArrayList<>();
    if (isAlpakkas || words.contains(simpleName)) {
      broken.addAll(breaking(type));
      broken.addAll(breaking(type.getSuperclass()));
      type.getInterfaces().forEach(each -> broken.addAll(breaking(each)));
      // A new abstract method breaks implementations. The library takes each new element of an
      // annotation for one.
      type.getMethods().stream()
          .filter(each -> each.getOldMethod().isEmpty())
          .filter(
              each ->
                  each.getNewMethod().orElseThrow().getAttribute(AnnotationDefaultAttribute.tag)
                      == null)
          .forEach(each -> broken.addAll(describe(each, each.getNewMethod())));
    }
    type.getConstructors().stream()
        .filter(each -> isAlpakkas || words.contains("new " + simpleName))
        .forEach(each -> broken.addAll(describe(each, each.getOldConstructor())));
    type.getMethods().stream()
        .filter(each -> isAlpakkas || words.contains(each.getName()))
        .forEach(each -> broken.addAll(describe(each, each.getOldMethod())));
    type.getFields().stream()
        .filter(each -> isAlpakkas || words.contains(each.getName()))
        .forEach(each -> broken.addAll(describe(each, each.getOldFieldOptional())));
    return broken.stream();
  }

  private List<String> describe(JApiCompatibility compared, Optional<? extends CtMember> member) {
    return member.filter(this::hasNoInternalType).stream()
        .flatMap(
            each ->
                breaking(compared).stream()
                    .map(change -> change + " " + each.getName() + each.getSignature()))
        .toList();
  }

  private boolean hasNoInternalType(CtMember member) {
    return TYPE_IN_SIGNATURE
        .matcher(member.getSignature())
        .results()
        .allMatch(type -> apiTypes.contains(type.group(1).replace('/', '.')));
  }

  private static List<String> breaking(JApiCompatibility compared) {
    return compared.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .map(JApiCompatibilityChange::getType)
        .map(Enum::name)
        .toList();
  }
}
