package milena.http.login;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import milena.access.Requester;

/**
 * Remembers checked credentials under a key, in memory only, until they expire or are revoked.
 * Results are null for no user, and fail as those of {@link LoginQueue} do. Thread-safe.
 */
final class Sessions {
  /** How long credentials stay valid after a plugin or an identity provider has revoked them. */
  static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(12);

  /**
   * @param version identifies what the node knows of the user's credentials
   * @param recheck null if each revocation changes the version, so that no password is kept
   */
  private record Session(
      Requester user,
      Supplier<Object> version,
      Object checkedVersion,
      Supplier<Login> recheck,
      long checkedNanos,
      long endNanos) {}

  private final Map<String, Session> sessions =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Session> eldest) {
          return size() > limit;
        }
      };

  private final int limit;
  private final LongSupplier nanos;
  private final LoginQueue queue;

  /**
   * @param limit beyond it, the oldest session is dropped
   */
  Sessions(int limit, LongSupplier nanos, LoginQueue queue) {
    this.limit = limit;
    this.nanos = nanos;
    this.queue = queue;
  }

  /**
   * Checks credentials, and starts a session unless the key has one.
   *
   * @param version identifies the user's current credentials; the session ends when it changes
   * @param check returns null if the credentials are wrong
   */
  CompletableFuture<Requester> begin(String key, Supplier<Object> version, Supplier<Login> check) {
    // A client's first requests often arrive together, and one check is enough for all of them.
    return known(key, () -> valid(key) == null ? add(key, version, check) : rechecked(key));
  }

  /** Returns the user of a session. */
  CompletableFuture<Requester> find(String key) {
    return valid(key) == null
        ? CompletableFuture.completedFuture(null)
        : known(key, () -> rechecked(key));
  }

  synchronized void end(String key) {
    sessions.remove(key);
  }

  private CompletableFuture<Requester> known(String key, Supplier<Requester> otherwise) {
    Session session = valid(key);
    return session == null || needsRecheck(session)
        ? queue.submit(otherwise)
        : CompletableFuture.completedFuture(session.user());
  }

  private synchronized Session valid(String key) {
    Session session = sessions.get(key);
    if (session != null
        && (nanos.getAsLong() - session.endNanos() > 0
            || !session.checkedVersion().equals(session.version().get()))) {
      sessions.remove(key);
      return null;
    }
    return session;
  }

  private boolean needsRecheck(Session session) {
    return session.recheck() != null && nanos.getAsLong() - session.checkedNanos() > RECHECK_NANOS;
  }

  private Requester add(String key, Supplier<Object> version, Supplier<Login> check) {
    Object before = version.get(); // the password may change during the check
    Login login = check.get();
    if (login == null) {
      return null;
    }
    long now = nanos.getAsLong();
    long limitNanos = TimeUnit.MILLISECONDS.toNanos(login.limitMs());
    long end = now + (limitNanos > 0 ? Math.min(limitNanos, LIFETIME_NANOS) : LIFETIME_NANOS);
    Supplier<Login> recheck = login.needsRechecks() ? check : null;
    synchronized (this) {
      sessions.put(key, new Session(login.user(), version, before, recheck, now, end));
    }
    return login.user();
  }

  private Requester rechecked(String key) {
    Session old = valid(key);
    if (old == null || !needsRecheck(old)) {
      return old == null ? null : old.user();
    }
    Login login = old.recheck().get();
    if (login == null) {
      end(key);
      return null;
    }
    Session next =
        new Session(
            login.user(),
            old.version(),
            old.checkedVersion(),
            old.recheck(),
            nanos.getAsLong(),
            old.endNanos());
    synchronized (this) {
      return sessions.replace(key, old, next) ? login.user() : null; // unless it has just ended
    }
  }
}
