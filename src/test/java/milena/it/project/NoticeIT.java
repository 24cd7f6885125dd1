package milena.it.project;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.it.fixture.TestBroker;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class NoticeIT extends JUnitSuite {
  @Test
  public void allLibrariesThatAreHandedOnAreNamed() throws IOException {
    String notice = Files.readString(TestBroker.PROJECT.resolve("NOTICE"));
    List<String> named = List.of(notice.split("[^\\w.-]+"));
    try (Stream<Path> jars = Files.walk(TestBroker.PROJECT.resolve("target/lib"))) {
      assertEquals(
          List.of(),
          jars.map(jar -> jar.getFileName().toString())
              .filter(name -> name.endsWith(".jar"))
              .map(name -> name.replaceFirst("(_2\\.13)?-\\d.*", ""))
              .filter(name -> !named.contains(name))
              .collect(Collectors.toList()));
    }
  }
}
