package milena.kafka.api.share.delivery;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import milena.broker.logging.DecisionLog;
import milena.broker.share.delivery.ShareLeaders;
import milena.common.TopicIdPartition;
import milena.kafka.api.Connection;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks the share sessions of a node. A consumer's acquired records are released when its session
 * closes.
 */
final class ShareSessions {
  /** The node's limit of partitions in share sessions is this number times the session limit. */
  static final int PARTITIONS_MAX = 500;

  private final int max;
  private final ShareLeaders leaders;
  private final Map<ShareSession.Key, ShareSession> sessions = new ConcurrentHashMap<>();
  private final Set<String> watchedConnections = new HashSet<>();

  /**
   * @param max {@code group.share.max.share.sessions}
   */
  ShareSessions(int max, ShareLeaders leaders) {
    this.max = max;
    this.leaders = leaders;
  }

  /**
   * Opens a session; null when there is no room. A member that continues in a new session keeps
   * what it has acquired.
   */
  synchronized ShareSession open(ShareSession.Key key, Connection connection) {
    ShareSession former = sessions.get(key);
    if (former == null && sessions.size() >= max) {
      log("Rejected", key, "group.share.max.share.sessions is reached");
      return null;
    }
    ShareSession session = new ShareSession(key, connection.id());
    sessions.put(key, session);
    if (former != null) {
      former.end();
    }
    if (watchedConnections.add(connection.id())) {
      connection.onClose(() -> onClose(connection.id()));
    }
    return session;
  }

  /** Finds the session of a request. */
  ShareSession find(ShareSession.Key key) {
    ShareSession session = sessions.get(key);
    if (session == null) {
      throw Errors.SHARE_SESSION_NOT_FOUND.exception();
    }
    return session;
  }

  /**
   * Changes the partitions of a session, and returns all of them. If all sessions together have too
   * many then, this one ends.
   */
  List<TopicIdPartition> update(
      ShareSession session,
      Collection<TopicIdPartition> added,
      Collection<TopicIdPartition> forgotten) {
    int before = session.size();
    List<TopicIdPartition> all = session.update(added, forgotten);
    if (all.size() > before && partitions() > (long) max * PARTITIONS_MAX) {
      log("Closed", session.key, "the broker's share sessions have too many partitions");
      end(session);
      throw Errors.SHARE_SESSION_LIMIT_REACHED.exception();
    }
    return all;
  }

  private synchronized void onClose(String connectionId) {
    watchedConnections.remove(connectionId);
    sessions.values().stream()
        .filter(session -> session.connectionId.equals(connectionId))
        .toList()
        .forEach(
            session -> {
              log("Closed", session.key, "its connection has closed");
              end(session);
            });
  }

  private static void log(String action, ShareSession.Key key, String why) {
    DecisionLog.SHARE_SESSIONS.log(
        "{} the share session of member {} of group {}: {}.",
        action,
        key.member(),
        key.groupId(),
        why);
  }

  /** Ends a session, unless the member has another by now. */
  synchronized void end(ShareSession session) {
    if (sessions.remove(session.key, session)) {
      session.end();
      release(session);
    }
  }

  /** Releases what an ended session has acquired, unless its member continues in a new one. */
  synchronized void release(ShareSession ended) {
    if (!sessions.containsKey(ended.key)) {
      String group = ended.key.groupId();
      boolean isLast = sessions.keySet().stream().noneMatch(key -> key.groupId().equals(group));
      leaders.release(group, ended.key.member(), isLast);
    }
  }

  int size() {
    return sessions.size();
  }

  /** The number of partitions in all sessions. */
  int partitions() {
    return sessions.values().stream().mapToInt(ShareSession::size).sum();
  }
}
