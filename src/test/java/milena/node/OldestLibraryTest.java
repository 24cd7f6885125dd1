package milena.node;

import static org.junit.Assert.assertEquals;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import milena.testing.Linkage;
import milena.testing.OldestKafka;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/**
 * Our classes are compiled against the newest kafka-clients, and must link with the oldest. The
 * command line is left out, since it always has the libraries of the build.
 */
public class OldestLibraryTest extends JUnitSuite {
  @Test
  public void allCodeLinksWithTheOldestLibraryOrIsMarked() throws Exception {
    Path classes =
        Path.of(Libraries.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Set<String> problems;
    try (URLClassLoader loader = withOldestKafka(classes);
        Stream<Path> files = Files.walk(classes)) {
      List<String> names = new ArrayList<>();
      for (Path file : files.toList()) {
        String name = classes.relativize(file).toString().replace(File.separatorChar, '.');
        if (name.endsWith(".class") && !name.contains(".cli.")) {
          names.add(name.substring(0, name.lastIndexOf('.')));
        }
      }
      problems = Linkage.problems(names, loader, OldestLibraryTest::isKafkas);
    }
    problems.forEach(System.err::println);
    assertEquals(
        "Use what all supported libraries have, such as Keyed.add for a keyed list of a message, or"
            + " mark the method or class with @SinceKafka",
        Set.of(),
        problems);
  }

  private static boolean isKafkas(String name) {
    return name.startsWith("org.apache.kafka.");
  }

  /**
   * Has our classes and Kafka's for itself, and shares all others with the tests. Spring Kafka is
   * its own too: its signatures would tie Kafka's classes to those that other tests have loaded.
   */
  private static URLClassLoader withOldestKafka(Path classes) throws Exception {
    List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
    urls.add(EmbeddedKafkaBroker.class.getProtectionDomain().getCodeSource().getLocation());
    for (File jar : OldestKafka.jars()) {
      urls.add(jar.toURI().toURL());
    }
    ClassLoader others =
        new ClassLoader(OldestLibraryTest.class.getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (isHidden(name)) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
          }

          @Override
          public URL getResource(String name) {
            return isHidden(name.replace('/', '.')) ? null : super.getResource(name);
          }

          private boolean isHidden(String name) {
            return isKafkas(name)
                || name.startsWith("milena.")
                || name.startsWith("org.springframework.kafka.");
          }
        };
    return new URLClassLoader(urls.toArray(URL[]::new), others);
  }
}
