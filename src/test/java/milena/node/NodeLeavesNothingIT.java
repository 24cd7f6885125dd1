package milena.node;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Set;
import milena.testing.OpenFiles;
import milena.testing.OwnThreads;
import milena.testing.Slow;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A node leaves no thread and no open file in its JVM, however it ends. */
@Category(Slow.class)
public class NodeLeavesNothingIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FIRST = new TemporaryFolder();
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** Threads that Netty, Akka and the JVM start once and keep. */
  @BeforeClass
  public static void warmUp() throws Exception {
    MilenaNode.builder().dataDir(FIRST.getRoot().toPath()).start().stop();
  }

  @Test
  public void afterACleanStop() throws Exception {
    Set<Thread> before = OwnThreads.now();
    MilenaNode node = MilenaNode.builder().dataDir(folder.getRoot().toPath()).start();
    node.stop();
    assertNothingIsLeft(before);
  }

  @Test
  public void afterAKill() throws Exception {
    Set<Thread> before = OwnThreads.now();
    MilenaNode node = MilenaNode.builder().dataDir(folder.getRoot().toPath()).start();
    node.kill();
    assertNothingIsLeft(before);
  }

  @Test
  public void afterAStartThatFailed() throws Exception {
    Set<Thread> before = OwnThreads.now();
    try (MilenaNode owner = MilenaNode.builder().dataDir(folder.newFolder().toPath()).start()) {
      int taken = Integer.parseInt(owner.bootstrapServers().split(":")[1]);
      CannotStart rejection =
          org.junit.Assert.assertThrows(
              CannotStart.class,
              () ->
                  MilenaNode.builder()
                      .port(taken)
                      .dataDir(folder.getRoot().toPath().resolve("second"))
                      .start());
      assertEquals(rejection.getMessage(), -1, rejection.getMessage().indexOf('\n'));
    }
    assertNothingIsLeft(before);
  }

  private void assertNothingIsLeft(Set<Thread> before) throws Exception {
    assertEquals(List.of(), OwnThreads.leftSince(before));
    assertEquals(List.of(), OpenFiles.under(folder.getRoot().toPath()));
  }
}
