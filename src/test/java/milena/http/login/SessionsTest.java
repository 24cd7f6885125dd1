package milena.http.login;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import milena.access.Requester;
import milena.http.login.PasswordLogin.Login;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** How long a login lasts. */
public class SessionsTest extends JUnitSuite {
  private long nanos;
  private final Map<String, String> keys = new HashMap<>(Map.of("ann", "one", "bob", "two"));
  private final Sessions sessions =
      new Sessions(1_000, () -> nanos, name -> Optional.ofNullable(keys.get(name)));
  private final Requester user = Requester.anonymous(InetAddress.getLoopbackAddress());
  private final Login login = new Login(user, 0);

  @Test
  public void aSessionEndsByItselfOrByItsUser() {
    String token = sessions.begin("ann", () -> login);
    assertEquals(user, sessions.find(token));
    assertNull(sessions.find("another"));
    sessions.end(token);
    assertNull(sessions.find(token));
    String second = sessions.begin("ann", () -> login);
    nanos += TimeUnit.HOURS.toNanos(13);
    assertNull(sessions.find(second));
    long limitMs = 60_000;
    String third = sessions.begin("ann", () -> new Login(user, limitMs));
    nanos += TimeUnit.MILLISECONDS.toNanos(limitMs);
    assertEquals(user, sessions.find(third));
    nanos++;
    assertNull(sessions.find(third));
  }

  @Test
  public void aSessionEndsWithItsUserAndWithItsPassword() {
    String ann = sessions.begin("ann", () -> login);
    String bob = sessions.begin("bob", () -> login);
    keys.put("ann", "another");
    assertNull(sessions.find(ann));
    assertEquals(user, sessions.find(bob));
    keys.remove("bob");
    assertNull(sessions.find(bob));
    assertNull("a wrong password", sessions.begin("ann", () -> null));
  }
}
