package milena.node.actors;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class FailoverWarmUpTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void loadsTheNodesClassesFromAnOutdatedList() throws IOException {
    List<String> requested = new ArrayList<>();
    ClassLoader loader =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          public Class<?> loadClass(String name) throws ClassNotFoundException {
            requested.add(name);
            return super.loadClass(name);
          }
        };
    List<String> lines =
        List.of(
            "picocli/CommandLine",
            "milena/Removed",
            "@lambda-proxy milena/cli/Main run",
            "akka/Done$ id: 7");

    FailoverWarmUp.link(Files.write(folder.newFile().toPath(), lines), loader);

    assertEquals(List.of("milena.Removed", "akka.Done$"), requested);
  }
}
