package milena.encryption.runtime;

import static org.junit.Assert.assertEquals;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Each line is opened again, and a failure is reported until the line works or is replaced. */
public class KeyRechecksTest extends JUnitSuite {
  private static final long INTERVAL_MS = 60_000;
  private static final KeyLine OLD = KeyLine.parse("shop = wrapped vault:v1:a");
  private static final KeyLine OTHER = KeyLine.parse("bank = wrapped bank vault:v12:b");

  private final KeyRechecks rechecks = new KeyRechecks(0);

  /** Runs the checks that are due, and returns their lines. */
  private Set<KeyLine> check(Set<KeyLine> lines, Set<KeyLine> failing, long nowMs) {
    Set<KeyLine> checked = new HashSet<>();
    for (Optional<KeyLine> due; (due = rechecks.begin(lines, INTERVAL_MS, nowMs)).isPresent(); ) {
      assertEquals("one at a time", Optional.empty(), rechecks.begin(lines, INTERVAL_MS, nowMs));
      rechecks.ended(due.get(), due.filter(failing::contains).map(any -> "status 400"));
      checked.add(due.get());
    }
    return checked;
  }

  @Test
  public void aFailureIsReportedUntilItsLineWorksOrIsReplaced() {
    Set<KeyLine> lines = Set.of(OLD, OTHER);
    assertEquals(Set.of(), check(lines, Set.of(), 59_000));
    assertEquals(lines, check(lines, lines, 60_000));
    assertEquals(Optional.of("bank, shop: status 400"), rechecks.warning());
    assertEquals(lines, check(lines, Set.of(OLD), 65_000));
    assertEquals(Optional.of("shop: status 400"), rechecks.warning());

    Set<KeyLine> replaced = Set.of(KeyLine.parse("shop = wrapped vault:v2:c"), OTHER);
    assertEquals(Set.of(), check(replaced, Set.of(), 70_000));
    assertEquals(Optional.empty(), rechecks.warning());
  }

  @Test
  public void onlyALineOfVaultHasAVersion() {
    assertEquals(Optional.of("v1"), VaultKms.versionOf(OLD));
    assertEquals(Optional.of("v12"), VaultKms.versionOf(OTHER));
    assertEquals(Optional.empty(), VaultKms.versionOf(KeyLine.parse("shop = wrapped AQIDAHh")));
  }
}
