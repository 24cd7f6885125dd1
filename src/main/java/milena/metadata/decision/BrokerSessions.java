package milena.metadata.decision;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;

/**
 * Tracks the brokers' sessions, in memory only. A new controller gives each broker a full session,
 * because it can't know since when one has been silent. All times are monotonic.
 */
public final class BrokerSessions {
  private static final long GRACE_MIN_MS = 3_000;

  private final long sessionMs;
  private final long detectionMs;
  private final long startedMs;
  private final int formerLeader;
  private final Map<Integer, Session> sessions = new HashMap<>();

  /** The event after which each stopping broker leads nothing. */
  private final Map<Integer, Long> handedOver = new HashMap<>();

  private record Session(long epoch, long lastHeardMs, long appliedSequence) {}

  /**
   * @param detectionMs at most the session
   * @param formerLeader the previous controller's node; -1 when unknown
   */
  public BrokerSessions(long sessionMs, long detectionMs, long nowMs, int formerLeader) {
    this.sessionMs = sessionMs;
    this.detectionMs = detectionMs;
    this.startedMs = nowMs;
    this.formerLeader = formerLeader;
  }

  /** Records a heartbeat. */
  public void heard(int broker, long epoch, long appliedSequence, long nowMs) {
    sessions.put(broker, new Session(epoch, nowMs, appliedSequence));
  }

  /** Records that a heartbeat has arrived, whose content {@link #heard} will get later. */
  public void renew(int broker, long epoch, long nowMs) {
    Session known = sessions.get(broker);
    heard(broker, epoch, known != null && known.epoch == epoch ? known.appliedSequence : -1, nowMs);
  }

  /** Ends a broker's session because its node has restarted, so that it can register at once. */
  public void forget(int broker) {
    sessions.remove(broker);
  }

  /** Whether the registered incarnation has a live session. */
  public boolean alive(BrokerImage broker, long nowMs) {
    Session session = sessions.get(broker.id());
    return session != null
        && session.epoch == broker.epoch()
        && nowMs - session.lastHeardMs < sessionMs;
  }

  /**
   * Unfenced brokers whose session has expired. If most brokers fall silent together, or a silent
   * one still serves its followers, the heartbeats may be stuck on their way through this node. So
   * those brokers get a second detection interval, even if that outlasts a short session.
   */
  public List<BrokerImage> expired(ClusterImage image, IntPredicate isServing, long nowMs) {
    long late = silent(image, detectionMs / 2, nowMs).count();
    long unfenced = image.brokers().values().stream().filter(broker -> !broker.fenced()).count();
    boolean areMostLate = late > 1 && 2 * late > unfenced;
    long withGraceMs = detectionMs + Math.max(detectionMs, GRACE_MIN_MS);
    return silent(image, sessionMs, nowMs)
        .filter(
            broker ->
                nowMs - lastHeardMs(broker) >= withGraceMs
                    || !areMostLate && !isServing.test(broker.id()))
        .toList();
  }

  /**
   * The brokers that this controller has heard, but not for a detection interval. The previous
   * controller's is left out: it has probably given way because of its links.
   */
  public Stream<Integer> lost(ClusterImage image, long nowMs) {
    return silent(image, detectionMs, nowMs)
        .map(BrokerImage::id)
        .filter(id -> id != formerLeader && sessions.containsKey(id));
  }

  private Stream<BrokerImage> silent(ClusterImage image, long forMs, long nowMs) {
    return image.brokers().values().stream()
        .filter(broker -> !broker.fenced() && nowMs - lastHeardMs(broker) >= forMs);
  }

  private long lastHeardMs(BrokerImage broker) {
    Session session = sessions.get(broker.id());
    return session != null && session.epoch == broker.epoch() ? session.lastHeardMs : startedMs;
  }

  /**
   * The last event that all other unfenced brokers have applied. For a stopping broker it is enough
   * that they know its last leadership change; otherwise a busy cluster would delay its shutdown
   * forever.
   */
  public long appliedByOthers(ClusterImage image, int broker) {
    long applied = appliedByAllBut(image, broker);
    BrokerImage asking = image.brokers().get(broker);
    if (asking == null || !asking.stopping()) {
      handedOver.remove(broker);
      return applied;
    }
    long known = handedOver.computeIfAbsent(broker, id -> image.lastSequence());
    return applied >= known ? Long.MAX_VALUE : applied;
  }

  private long appliedByAllBut(ClusterImage image, int broker) {
    return image.brokers().values().stream()
        .filter(other -> other.id() != broker && !other.fenced())
        .mapToLong(
            other -> {
              Session session = sessions.get(other.id());
              return session == null ? -1 : session.appliedSequence;
            })
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
