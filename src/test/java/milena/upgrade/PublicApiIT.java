package milena.upgrade;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javassist.CtClass;
import javassist.bytecode.AnnotationDefaultAttribute;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Programs that were written against a release still compile and link. */
public class PublicApiIT extends JUnitSuite {
  private static final List<String> RELEASES = List.of("dd49d62", "06480e9");

  @Test
  public void nothingPublicIsTakenAwayOrChanged() {
    for (String release : RELEASES) {
      assertCompatible(new File("src/test/resources/milena/upgrade/" + release + "/api.jar"));
    }
  }

  private static void assertCompatible(File released) {
    Options options = Options.newDefault();
    options.addIncludeFromArgument(
        Optional.of("milena.node.MilenaNode;milena.testkit;milena.streams"), false);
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
    assertTrue(
        new StdoutOutputGenerator(options, new ArrayList<>(broken)).generate(), broken.isEmpty());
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
