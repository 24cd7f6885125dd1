package milena.http.login;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import milena.access.Requester;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** How long a login lasts. */
public class SessionsTest extends JUnitSuite {
  private volatile long nanos;
  private final Map<String, String> keys =
      new ConcurrentHashMap<>(Map.of("ann", "one", "bob", "two"));
  private final Sessions sessions = new Sessions(1_000, () -> nanos, new LoginQueue());
  private final Requester user = Requester.anonymous(InetAddress.getLoopbackAddress());
  private final Login login = new Login(user, 0, false);

  /** Uses the user's name as the session's key. */
  private Requester begin(String name, Supplier<Login> check) {
    return sessions.begin(name, () -> Optional.ofNullable(keys.get(name)), check).join();
  }

  private Requester find(String name) {
    return sessions.find(name).join();
  }

  @Test
  public void aSessionEndsByItselfOrByItsUser() {
    assertEquals(user, begin("ann", () -> login));
    assertEquals(user, find("ann"));
    assertNull(find("another"));
    sessions.end("ann");
    assertNull(find("ann"));
    begin("ann", () -> login);
    nanos += TimeUnit.HOURS.toNanos(13);
    assertNull(find("ann"));
    long limitMs = 60_000;
    begin("ann", () -> new Login(user, limitMs, false));
    nanos += TimeUnit.MILLISECONDS.toNanos(limitMs);
    assertEquals(user, find("ann"));
    nanos++;
    assertNull(find("ann"));
  }

  @Test
  public void aSessionEndsWithItsUserAndWithItsPassword() {
    begin("ann", () -> login);
    begin("bob", () -> login);
    keys.put("ann", "another");
    assertNull(find("ann"));
    assertEquals(user, find("bob"));
    keys.remove("bob");
    assertNull(find("bob"));
    assertNull("a wrong password", begin("ann", () -> null));
  }

  @Test
  public void aPasswordThatAPluginRevokesEndsItsSessionWithinSeconds() {
    Set<String> valid = new CopyOnWriteArraySet<>(Set.of("ann", "bob"));
    AtomicInteger checks = new AtomicInteger();
    for (String name : valid) {
      begin(
          name,
          () -> {
            checks.incrementAndGet();
            return valid.contains(name) ? new Login(user, 0, true) : null;
          });
    }
    valid.remove("ann");
    nanos += Sessions.RECHECK_NANOS + 1;
    assertNull(find("ann"));
    assertEquals(user, find("bob"));
    assertEquals(user, find("bob"));
    assertEquals("one check at the start, and one after the interval", 4, checks.get());
  }
}
