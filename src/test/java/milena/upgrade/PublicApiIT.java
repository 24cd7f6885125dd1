package milena.upgrade;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibilityChange;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.bytecode.AnnotationDefaultAttribute;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Programs that were written against a release still compile and link.
 *
 * <p>Only the classes in a release's {@code api.jar} are checked. It must have the public API
 * ({@link ApiBoundaryTest}), and every public class below {@code milena.testkit}.
 */
public class PublicApiIT extends JUnitSuite {
  private static final List<String> RELEASES =
      List.of("0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7");

  /** Removed in 0.8, as its changelog announces: no ACL applied to it. */
  private static final List<String> WITHDRAWN =
      List.of("milena.streams.MilenaClient", "milena.streams.MilenaClient$Builder");

  @Test
  public void nothingPublicIsTakenAwayOrChanged() {
    for (String release : RELEASES) {
      assertCompatible(new File("src/test/resources/milena/upgrade/" + release + "/api.jar"));
    }
  }

  private static void assertCompatible(File released) {
    Options options = Options.newDefault();
    options.addIncludeFromArgument(Optional.of("milena.node;milena.testkit;milena.streams"), false);
    options.addExcludeFromArgument(
        Optional.of("milena.streams.core;milena.streams.engine;milena.streams.link"), false);
    // The released jar has the public classes alone.
    options.addIgnoreMissingClassRegularExpression("milena\\..*");
    options.setOutputOnlyModifications(true);

    List<JApiClass> compared =
        new JarArchiveComparator(JarArchiveComparatorOptions.of(options))
            .compare(
                new JApiCmpArchive(released, "released"),
                new JApiCmpArchive(new File("target/milena.jar"), "today"));

    assertFalse("no class was compared", compared.isEmpty());
    List<JApiClass> broken = new ArrayList<>(compared);
    broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
    broken.removeIf(PublicApiIT::onlyGainedElementsWithDefaults);
    broken.removeIf(PublicApiIT::isPartitionOffsetThatOnlyLostItsSuperclass);
    broken.removeIf(type -> WITHDRAWN.contains(type.getFullyQualifiedName()));
    assertTrue(
        new StdoutOutputGenerator(options, new ArrayList<>(broken)).generate(), broken.isEmpty());
  }

  /**
   * PartitionOffset was a record, and is a class with the same members, so that CommittableOffset
   * can extend it: Alpakka Kafka's transactional code names that type.
   */
  private static boolean isPartitionOffsetThatOnlyLostItsSuperclass(JApiClass type) {
    return type.getFullyQualifiedName().equals("milena.streams.ConsumerMessage$PartitionOffset")
        && type.getSuperclass().getOldSuperclassName().equals(Optional.of("java.lang.Record"))
        && type.getCompatibilityChanges().stream().allMatch(PublicApiIT::isCompatible)
        && Stream.of(type.getConstructors(), type.getMethods(), type.getInterfaces())
            .flatMap(List::stream)
            .allMatch(each -> each.isBinaryCompatible() && each.isSourceCompatible());
  }

  private static boolean isCompatible(JApiCompatibilityChange change) {
    return change.isBinaryCompatible() && change.isSourceCompatible();
  }

  /** The library takes a new element of an annotation for a new abstract method. */
  private static boolean onlyGainedElementsWithDefaults(JApiClass type) {
    return type.isBinaryCompatible()
        && type.getNewClass().filter(CtClass::isAnnotation).isPresent()
        && type.getMethods().stream()
            .filter(method -> !method.isSourceCompatible())
            .allMatch(
                method ->
                    method.getOldMethod().isEmpty()
                        && method
                                .getNewMethod()
                                .orElseThrow()
                                .getAttribute(AnnotationDefaultAttribute.tag)
                            != null);
  }
}
