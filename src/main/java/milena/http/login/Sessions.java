package milena.http.login;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import milena.access.Requester;
import milena.http.login.PasswordLogin.Login;

/**
 * Tracks the users who are logged in, in memory only: after a restart, they log in again.
 * Thread-safe.
 */
public final class Sessions {
  private static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(12);

  private record Session(Requester user, String name, Object passwords, long endNanos) {}

  private final Map<String, Session> sessions =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Session> eldest) {
          return size() > limit;
        }
      };

  private final SecureRandom random = new SecureRandom();
  private final int limit;
  private final LongSupplier nanos;
  private final Function<String, ?> passwords;

  /**
   * @param limit beyond it, the oldest session is dropped
   * @param passwords identifies the current credentials of the user with this name
   */
  public Sessions(int limit, LongSupplier nanos, Function<String, ?> passwords) {
    this.limit = limit;
    this.nanos = nanos;
    this.passwords = passwords;
  }

  /** The user of a token, or null. */
  public synchronized Requester find(String token) {
    Session session = token == null ? null : sessions.get(token);
    if (session != null && hasEnded(session)) {
      sessions.remove(token);
      return null;
    }
    return session == null ? null : session.user();
  }

  /** Without the user, or with another password, a session is worth nothing. */
  private boolean hasEnded(Session session) {
    return nanos.getAsLong() - session.endNanos() > 0
        || !session.passwords().equals(passwords.apply(session.name()));
  }

  /**
   * Logs a user in. Returns the new session's token, or null if the login fails.
   *
   * @param name as the user has typed it
   * @param check returns null if the password is wrong
   */
  public String begin(String name, Supplier<Login> check) {
    byte[] bytes = new byte[24];
    random.nextBytes(bytes);
    String token = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    return begin(token, name, check) == null ? null : token;
  }

  /** Starts a session with this token. Returns its user, or null if the check fails. */
  Requester begin(String token, String name, Supplier<Login> check) {
    Object before = passwords.apply(name); // the password may change during the check
    Login login = check.get();
    return login == null ? null : add(token, login, name, before);
  }

  private synchronized Requester add(String token, Login login, String name, Object checkedBy) {
    long limitNanos = TimeUnit.MILLISECONDS.toNanos(login.limitMs());
    long lifetimeNanos = limitNanos > 0 ? Math.min(limitNanos, LIFETIME_NANOS) : LIFETIME_NANOS;
    sessions.put(
        token, new Session(login.user(), name, checkedBy, nanos.getAsLong() + lifetimeNanos));
    return login.user();
  }

  public synchronized void end(String token) {
    sessions.remove(token);
  }
}
