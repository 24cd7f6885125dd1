package milena.encryption.runtime;

import static milena.encryption.runtime.TestKeys.base64;
import static milena.encryption.runtime.TestKeys.key;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.Problem;
import milena.common.Problems;
import milena.node.Warnings;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What the versions of a key file do to a node's keys, and when the node asks its KMS. */
public class KeyringTest extends JUnitSuite {
  private static final String A = "a = " + base64(1) + "\n";
  private static final String B = "b = " + base64(2) + "\n";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final Keyring ring = new Keyring();

  private Set<String> take(String text) {
    ring.take(new KeyFile(text));
    return ring.keys().present().keySet();
  }

  @Test
  public void onlyAGoodFileTakesAKeyAway() {
    assertEquals(Set.of("a", "b"), take("# the shop\r\n\r\n" + A + " b=" + base64(2)));
    assertEquals(Set.of("a", "b"), take(""));
    assertEquals(Set.of("a", "b"), take("# nothing\n"));
    assertEquals(Set.of("a", "b"), take(A + B.substring(0, 20)));
    assertEquals(Set.of("a", "b"), take(A + A));
    assertEquals(Set.of("a", "b", "c"), take("nonsense\nc = " + base64(3)));
    assertEquals(Set.of("a"), take(A));
  }

  @Test
  public void aFaultNamesTheLineWithoutQuotingIt() {
    for (String wrong : List.of(base64(1), "x = " + base64(1) + "!", "x = erased 12", "x =")) {
      String fault = new KeyFile(B + wrong).fault().orElseThrow();
      assertTrue(fault, fault.startsWith("line 2 is wrong"));
      assertFalse(fault, fault.contains(base64(1).substring(0, 8)));
    }
  }

  @Test
  public void anErasedKeyLeavesItsId() {
    take(A + B);
    assertEquals(Set.of("b"), take("a = erased " + key(1).id() + "\n" + B));
    assertTrue(ring.keys().isErased(key(1).id()));
  }

  @Test
  public void anErasedLineDoesNotCountAgainstAnotherNamesKey() {
    take(A + B);
    assertEquals(Set.of("b"), take("a = erased " + key(2).id() + "\n" + B));
    assertFalse(ring.keys().isErased(key(2).id()));
    assertEquals(List.of(new Keyring.Removed("a", key(1))), List.copyOf(ring.removed()));
    take("a = erased " + key(1).id() + "\n" + B);
    assertTrue(ring.removed().isEmpty());
  }

  @Test
  public void aNameThatGetsAnotherKeyIsWarnedOf() {
    take(A);
    try (Warnings warnings = new Warnings(Keyring.class.getName())) {
      take("a = " + base64(2));
      assertEquals(1, warnings.containing("a was " + key(1).id()).size());
    }
    assertEquals(Map.of("a", key(2)), ring.keys().present());
  }

  @Test
  public void aSilentKmsIsAskedAfterPausesThatDoubleUpToAMinute() {
    take("a = wrapped one");
    List<Long> requestedS = new ArrayList<>();
    for (long second = 0; second < 200; second++) {
      for (KeyLine line : ring.begin(second * 1000, 0)) {
        assertEquals("one attempt at a time", List.of(), ring.begin(Long.MAX_VALUE, 0));
        requestedS.add(second);
        ring.failed(line, "silent");
      }
    }
    assertEquals(List.of(0L, 1L, 3L, 7L, 15L, 31L, 63L, 121L, 179L), requestedS);
    assertEquals(Map.of("a", "silent"), ring.unopened());
  }

  @Test
  public void aRunningNodeDoesWithoutItsKms() {
    take("a = wrapped one");
    ring.opened(ring.begin(0, 0).get(0), key(1));
    take("a = wrapped one\n" + B);
    assertEquals(List.of(), ring.begin(3_600_000, 0));
    take("a = wrapped two");
    ring.failed(ring.begin(3_600_000, 0).get(0), "silent");
    assertEquals(Map.of("a", key(1)), ring.keys().present());
  }

  @Test
  public void aLateResponseDoesNotBringAnErasedKeyBack() {
    take("a = wrapped one");
    KeyLine requested = ring.begin(0, 0).get(0);
    take("a = erased " + key(1).id());
    ring.opened(requested, key(1));
    assertEquals(Map.of(), ring.keys().present());
    assertTrue(ring.keys().isErased(key(1).id()));
  }

  @Test
  public void aFileThatIsBeingWrittenDoesNotCount() throws IOException {
    Path file = Files.writeString(folder.getRoot().toPath().resolve("keys"), A + B);
    KeyFileReader reader = new KeyFileReader(file);
    assertEquals(Set.of("a", "b"), reader.read().orElseThrow().file().keys().keySet());
    Files.writeString(file, A);
    assertEquals(Optional.empty(), reader.read());
    Files.writeString(file, A + B);
    assertEquals(Optional.empty(), reader.read());
    assertEquals(Optional.empty(), reader.read());
    Files.delete(file);
    reader.read();
    assertTrue(reader.read().orElseThrow().flaw().orElseThrow().contains("can't be read"));
  }

  @Test
  public void aFileThatOthersCanReadIsWarnedOfOnce() throws IOException {
    Path file = Files.writeString(folder.getRoot().toPath().resolve("keys"), A);
    KeyFileReader reader = new KeyFileReader(file);
    try (Warnings warnings = new Warnings(KeyFileReader.class.getName())) {
      List<Integer> counts = new ArrayList<>();
      for (String mode : List.of("rw-r-----", "rw-r--r--", "rw-r--r--")) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        reader.read();
        counts.add(warnings.containing(file.toString()).size());
      }
      assertEquals(List.of(0, 1, 1), counts);
    }
  }

  @Test
  public void aMissingKeyIsLoggedEveryMinuteAndAnEmptyFileOnce() {
    KeyReports reports = new KeyReports(new Problems(1));
    Map<String, Problem> found =
        Map.of(
            "the key a", new Problem(Problem.Kind.KEY_MISSING, 1, "no key a"),
            "the key file", new Problem(Problem.Kind.KEY_WARNING, 1, "an empty file"));
    try (Warnings warnings = new Warnings("milena")) {
      for (long second = 0; second < 150; second++) {
        reports.report(found, second * 1000);
      }
      assertEquals(3, warnings.containing("no key a").size());
      assertEquals(1, warnings.containing("an empty file").size());
    }
  }
}
