package milena.group;

import static org.junit.Assert.assertFalse;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import milena.common.config.GroupDefaults;
import milena.common.config.GroupsConfig;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.common.config.GroupsConfig.OffsetsConfig;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.TransactionEnded;
import milena.group.message.GroupNotice;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.Synced;
import milena.group.message.GroupTurn;
import milena.group.record.GroupRecords;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Drives a group with a virtual clock and an in-memory journal. Each request gets a ticket, by
 * which its answer is found.
 */
final class GroupDriver {
  static final int SESSION_MS = 10_000;
  static final int REBALANCE_MS = 60_000;

  private GroupsConfig config;
  private final List<GroupEvent> journal = new ArrayList<>();
  private final Map<Integer, GroupResponse> responses = new HashMap<>();
  final List<GroupNotice> notices = new ArrayList<>();
  private int nextTicket;
  private int nextId;
  private Group<Integer> group;

  /** Counts from the next restart. */
  GroupPlugins plugins = GroupPlugins.BUILT_IN;

  final KnownTopics topics = new KnownTopics();

  /** The settings in force for the group. */
  final Map<String, Object> settings = new HashMap<>(Map.of(GroupDefaults.STREAMS_TAGS, List.of()));

  /** Whether the next events can't be stored. */
  boolean rejectNext;

  long nowMs = 1_000_000;
  private long wallStepMs;

  GroupDriver(GroupsConfig config) {
    this.config = config;
    restart();
  }

  /** A group without initial rebalance delay. */
  static GroupDriver withoutDelay() {
    return new GroupDriver(configured(0, Integer.MAX_VALUE));
  }

  static GroupsConfig configured(int initialDelayMs, int maxSize) {
    return GroupConfigs.of(
        new ClassicConfig(initialDelayMs, 1_000, 100_000, maxSize, 300_000),
        new OffsetsConfig(16, 3_600_000, 60_000));
  }

  Group<Integer> group() {
    return group;
  }

  List<GroupEvent> journal() {
    return journal;
  }

  /** Restarts the coordinator: only stored events remain. */
  void restart() {
    group = new Group<>("g", config, plugins);
    for (int i = 0; i < journal.size(); i++) {
      group.apply(journal.get(i), i);
    }
    GroupTurn<Integer> turn = newTurn();
    group.recovered(turn);
    finish(turn);
  }

  private GroupTurn<Integer> newTurn() {
    return new GroupTurn<>(nowMs, nowMs + wallStepMs, topics, settings::get);
  }

  /** Restarts the coordinator with other settings. */
  void restart(GroupsConfig changed) {
    config = changed;
    restart();
  }

  /** Moves the wall clock. */
  void setWallClock(long byMs) {
    wallStepMs += byMs;
  }

  int send(GroupRequest request) {
    int ticket = nextTicket++;
    GroupTurn<Integer> turn = newTurn();
    group.decide(request, ticket, turn);
    finish(turn);
    return ticket;
  }

  /** Sends a request whose events can't be stored. */
  void sendRejected(GroupRequest request) {
    GroupTurn<Integer> turn = newTurn();
    group.decide(request, nextTicket++, turn);
    assertFalse("Nothing to store: " + request, turn.events().isEmpty());
    reject(turn);
  }

  /** Sends a request whose events are being written until the result is run. */
  Runnable sendUnwritten(GroupRequest request) {
    GroupTurn<Integer> turn = newTurn();
    group.decide(request, nextTicket++, turn);
    group.writing(turn);
    return () -> written(turn);
  }

  /** The answer to a request; null if {@link #rejectNext} has kept its events from being stored. */
  GroupResponse ask(GroupRequest request) {
    int ticket = nextTicket++;
    GroupTurn<Integer> turn = newTurn();
    group.decide(request, ticket, turn);
    if (rejectNext && !turn.events().isEmpty()) {
      rejectNext = false;
      reject(turn);
      return null;
    }
    finish(turn);
    return respond(ticket, GroupResponse.class);
  }

  /** Removes some of the events that newer ones with the same key have replaced. */
  void compact(Random random) {
    Set<ByteBuffer> newer = new HashSet<>();
    List<GroupEvent> kept = new ArrayList<>();
    for (int i = journal.size() - 1; i >= 0; i--) {
      GroupEvent event = journal.get(i);
      if (newer.add(GroupRecords.key("g", event)) || random.nextBoolean()) {
        kept.add(event);
      }
    }
    Collections.reverse(kept);
    journal.clear();
    journal.addAll(kept);
  }

  private void reject(GroupTurn<Integer> turn) {
    group.writing(turn);
    group.notWritten(turn);
    restore();
  }

  /** Returns to the stored state, as after a refused write. */
  void restore() {
    group.restored(newTurn());
  }

  /** Appends the marker of a producer's transaction. */
  void end(long producerId, boolean commit) {
    store(new TransactionEnded(producerId, commit));
  }

  private void store(GroupEvent event) {
    group.apply(event, journal.size());
    journal.add(event);
  }

  private void finish(GroupTurn<Integer> turn) {
    group.writing(turn);
    written(turn);
  }

  private void written(GroupTurn<Integer> turn) {
    group.written(turn, journal.size());
    journal.addAll(turn.events());
    notices.addAll(turn.notices());
    for (GroupTurn.Reply<Integer> reply : turn.replies()) {
      if (responses.putIfAbsent(reply.to(), reply.response()) != null) {
        throw new AssertionError("Answered twice: " + reply);
      }
    }
  }

  /** Advances the time, with a tick at each deadline. */
  void pass(long ms) {
    long until = nowMs + ms;
    while (group.nextDeadlineMs() <= until) {
      nowMs = Math.max(nowMs, group.nextDeadlineMs());
      GroupTurn<Integer> turn = newTurn();
      group.tick(turn);
      finish(turn);
    }
    nowMs = until;
  }

  boolean hasResponse(int ticket) {
    return responses.containsKey(ticket);
  }

  <R extends GroupResponse> R respond(int ticket, Class<R> type) {
    GroupResponse response = responses.get(ticket);
    if (response == null) {
      throw new AssertionError("Request " + ticket + " is still parked");
    }
    return type.cast(response);
  }

  Joined joined(int ticket) {
    return respond(ticket, Joined.class);
  }

  Synced synced(int ticket) {
    return respond(ticket, Synced.class);
  }

  // What members say ------------------------------------------------------------------------

  Join newMember(String... protocols) {
    return join("", null, protocols);
  }

  Join join(String memberId, String instanceId, String... protocols) {
    List<Protocol> said = new ArrayList<>();
    for (String protocol : protocols.length == 0 ? new String[] {"range"} : protocols) {
      said.add(new Protocol(protocol, new byte[] {1}));
    }
    return new Join(
        memberId,
        instanceId,
        "client",
        "/127.0.0.1",
        SESSION_MS,
        REBALANCE_MS,
        "consumer",
        said,
        "id" + nextId++,
        false,
        true,
        null);
  }

  static Join twoStep(Join join) {
    return new Join(
        join.memberId(),
        join.instanceId(),
        join.clientId(),
        join.clientHost(),
        join.sessionTimeoutMs(),
        join.rebalanceTimeoutMs(),
        join.protocolType(),
        join.protocols(),
        join.freshId(),
        true,
        join.understandsSkipAssignment(),
        null);
  }

  int sync(Joined as, Map<String, byte[]> assignments) {
    return send(new Sync(as.memberId(), null, as.generation(), null, null, assignments));
  }

  Errors heartbeat(Joined as) {
    return respond(
            send(new Heartbeat(as.memberId(), null, as.generation())), HeartbeatAccepted.class)
        .error();
  }

  int leave(String memberId) {
    return send(new Leave(List.of(new Leaver(memberId, null))));
  }

  OffsetsCommitted commit(String memberId, int generation, String topic, long offset) {
    return commit(memberId, null, generation, topic, offset);
  }

  OffsetsCommitted commit(
      String memberId, String instanceId, int generation, String topic, long offset) {
    return respond(
        send(
            new CommitOffsets(
                memberId,
                instanceId,
                generation,
                -1,
                List.of(new OffsetToCommit(Uuid.ZERO_UUID, topic, 0, offset, -1, "")),
                true)),
        OffsetsCommitted.class);
  }

  long committed(String topic) {
    return respond(
            send(
                new FetchOffsets(
                    List.of(new OffsetQuery(Uuid.ZERO_UUID, topic, 0)), false, null, -1)),
            OffsetsFetched.class)
        .offsets()
        .get(0)
        .offset();
  }

  /** A stable group of one member. */
  Joined stableAlone() {
    Joined leader = joined(send(newMember()));
    sync(leader, Map.of(leader.memberId(), new byte[] {7}));
    return leader;
  }

  /** A stable group of two: the leader first. */
  List<Joined> stablePair() {
    Joined first = stableAlone();
    int second = send(newMember());
    int again = send(join(first.memberId(), null));
    Joined leader = joined(again);
    Joined follower = joined(second);
    sync(leader, Map.of(leader.memberId(), new byte[] {1}, follower.memberId(), new byte[] {2}));
    sync(follower, Map.of());
    return List.of(leader, follower);
  }
}
