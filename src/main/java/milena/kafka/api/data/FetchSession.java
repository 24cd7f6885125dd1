package milena.kafka.api.data;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import milena.broker.partition.PartitionHandle;
import milena.metadata.AclImage;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * Implements an incremental fetch session (KIP-227). The broker remembers the fetch positions, so
 * requests and responses list only what has changed.
 *
 * <p>A client may return on another connection while its earlier request still waits. So each use
 * holds the session's lock, and the session epoch, which grows with each request, identifies the
 * latest request.
 *
 * <p>Only <em>active</em> positions are read. A position becomes idle once the client knows
 * everything the partition shows, and active again when the partition publishes something ({@link
 * SessionWatch}) or the client moves it. Idle partitions therefore cost a request nothing.
 */
final class FetchSession {
  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(2);

  final int id;
  final boolean byTopicId;
  private final Map<FetchPosition.Key, FetchPosition> positions = new LinkedHashMap<>();
  private final Set<FetchPosition> active = new LinkedHashSet<>();
  private final ConcurrentLinkedQueue<FetchPosition> changed = new ConcurrentLinkedQueue<>();
  private final AtomicReference<FetchCall> waiting = new AtomicReference<>();
  private volatile FetchClient client;
  private boolean ended;
  private AclImage accessRules = AclImage.EMPTY;
  private int epoch = 1; // of the next request
  private volatile long lastUsedNanos;
  private long repeatedNanos;
  private volatile int size;
  private volatile long positionBytes;

  FetchSession(
      int id, boolean byTopicId, FetchClient client, List<FetchPosition> first, long nowNanos) {
    this.id = id;
    this.client = client;
    this.byTopicId = byTopicId;
    this.lastUsedNanos = nowNanos;
    this.repeatedNanos = nowNanos;
    first.forEach(this::add);
    this.active.addAll(positions.values());
    this.size = positions.size();
  }

  /** Applies an incremental request's changes, unless its session epoch is wrong. */
  synchronized Errors update(
      FetchRequestData request, boolean requestByTopicId, FetchClient requester, long nowNanos) {
    if (request.sessionEpoch() != epoch) {
      return Errors.INVALID_FETCH_SESSION_EPOCH;
    }
    if (requestByTopicId != byTopicId) {
      return Errors.FETCH_SESSION_TOPIC_ID_ERROR;
    }
    lastUsedNanos = nowNanos;
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition wanted : topic.partitions()) {
        FetchPosition.Key key = key(topic, wanted);
        FetchPosition position = positions.get(key);
        if (position == null) {
          position = new FetchPosition(key, wanted);
          add(position);
        } else {
          position.moveTo(wanted);
        }
        active.add(position);
      }
    }
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      for (int partition : topic.partitions()) {
        remove(new FetchPosition.Key(topic.topic(), topic.topicId(), partition));
      }
    }
    if (!requester.equals(client)) {
      client = requester;
      active.addAll(positions.values());
    }
    size = positions.size();
    epoch = FetchMetadata.nextEpoch(epoch);
    return Errors.NONE;
  }

  /** Reads idle positions as well if ACLs have changed: the client may have lost access. */
  synchronized void check(AclImage rules) {
    if (rules != accessRules) {
      accessRules = rules;
      active.addAll(positions.values());
    }
  }

  /**
   * Reports a follower's idle positions again, every few seconds, where the leader waits for them.
   * A late fetch from a closed connection may have replaced them with older ones.
   */
  synchronized void repeatProgress(FetchParams params, Consumer<List<FetchPosition>> report) {
    if (lastUsedNanos - repeatedNanos >= REPEAT_NANOS) {
      repeatedNanos = lastUsedNanos;
      report.accept(
          positions.values().stream().filter(each -> isAwaited(each, params.find(each))).toList());
    }
  }

  private static boolean isAwaited(FetchPosition position, PartitionHandle leader) {
    return leader != null
        && leader.awaitsFollowers()
        && position.fetchOffset() == leader.view().log().logEndOffset();
  }

  private void add(FetchPosition position) {
    if (positions.put(position.key, position) == null) {
      positionBytes += position.key.bytes();
    }
  }

  private void remove(FetchPosition.Key key) {
    FetchPosition position = positions.remove(key);
    if (position != null) {
      positionBytes -= key.bytes();
      active.remove(position);
      closeWatch(position);
    }
  }

  /**
   * Reads for the request of this epoch.
   *
   * @param first the positions of the request that created the session; null for a later request,
   *     whose response lists what is new
   * @return null when there is too little yet
   */
  synchronized FetchResult read(
      FetchPass pass, List<FetchPosition> first, int requestEpoch, boolean now) {
    if (epoch != FetchMetadata.nextEpoch(requestEpoch)) {
      return FetchResult.failed(Errors.INVALID_FETCH_SESSION_EPOCH, id);
    }
    if (ended && first == null) {
      return FetchResult.failed(Errors.FETCH_SESSION_ID_NOT_FOUND, id);
    }
    FetchResult response = first == null ? readActive(pass, now) : pass.read(first, now);
    if (response != null) {
      response.setSessionId(id);
    }
    return response;
  }

  private FetchResult readActive(FetchPass pass, boolean now) {
    activateChanged();
    pass.skip(positions.size() - active.size());
    FetchResult response = pass.read(active, now);
    if (response != null) {
      moveToEnd(pass.served());
      pass.exhausted().forEach(this::deactivate);
    }
    return response;
  }

  private void activateChanged() {
    FetchPosition position;
    while ((position = changed.poll()) != null) {
      position.changed.set(false); // before its partition is read
      if (positions.get(position.key) == position) {
        active.add(position);
      }
    }
  }

  /** Served positions are read last next time, so that no partition starves. */
  private void moveToEnd(List<FetchPass.Listed> served) {
    if (served.size() < active.size()) {
      for (FetchPass.Listed each : served) {
        active.remove(each.position());
        active.add(each.position());
      }
    }
  }

  private void deactivate(FetchPass.Exhausted read) {
    active.remove(read.position());
    watch(read.position(), read.handle());
    if (read.handle().view() != read.view()) {
      changed(read.position(), false, false);
    }
  }

  /**
   * Watches the active positions for a waiting call. An earlier call that still waits is woken and
   * fails, since its epoch is over.
   *
   * @return whether there are new watches: they missed what was published before, so read again
   */
  synchronized boolean watch(FetchCall call, FetchParams params) {
    FetchCall earlier = waiting.getAndSet(call);
    if (earlier != null && earlier != call) {
      earlier.wake(true);
    }
    activateChanged();
    boolean added = false;
    for (FetchPosition position : active) {
      PartitionHandle handle = ended ? null : params.find(position);
      added |= handle != null && watch(position, handle);
    }
    return added;
  }

  private boolean watch(FetchPosition position, PartitionHandle handle) {
    if (position.watch != null && position.watch.isOpenOn(handle)) {
      return false;
    }
    closeWatch(position);
    position.watch = SessionWatch.open(this, position, handle);
    return true;
  }

  private static void closeWatch(FetchPosition position) {
    if (position.watch != null) {
      position.watch.close();
      position.watch = null;
    }
  }

  /** The call waits no longer. */
  void forget(FetchCall call) {
    waiting.compareAndSet(call, null);
  }

  /**
   * A partition has published something; called on its thread.
   *
   * @param wakes whether the waiting call may be completed now
   * @param urgent whether the call is woken even while it is delayed
   */
  void changed(FetchPosition position, boolean wakes, boolean urgent) {
    if (position.changed.compareAndSet(false, true)) {
      changed.add(position);
    }
    if (wakes) {
      wake(urgent);
    }
  }

  private void wake(boolean urgent) {
    FetchCall call = waiting.get();
    if (call != null) {
      call.wake(urgent);
    }
  }

  /** Removes the session's watches, and fails the call that waits for them. */
  synchronized void end() {
    ended = true;
    positions.values().forEach(FetchSession::closeWatch);
    wake(true);
  }

  synchronized Optional<FetchPosition.Key> firstPartition() {
    return positions.keySet().stream().findFirst();
  }

  synchronized boolean has(FetchPosition.Key partition) {
    return positions.containsKey(partition);
  }

  /** The client of the latest request; any thread. */
  FetchClient client() {
    return client;
  }

  /** The number of positions; any thread. */
  int size() {
    return size;
  }

  /** The heap that it takes, roughly; any thread. */
  long bytes() {
    return positionBytes + 2L * client.rack().length();
  }

  long lastUsedNanos() {
    return lastUsedNanos;
  }

  /** The positions that a request names, in its order. */
  static List<FetchPosition> positions(FetchRequestData request) {
    List<FetchPosition> positions = new ArrayList<>();
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition wanted : topic.partitions()) {
        positions.add(new FetchPosition(key(topic, wanted), wanted));
      }
    }
    return positions;
  }

  private static FetchPosition.Key key(FetchTopic topic, FetchPartition partition) {
    return new FetchPosition.Key(topic.topic(), topic.topicId(), partition.partition());
  }
}
