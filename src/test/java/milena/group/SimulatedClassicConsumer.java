package milena.group;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.common.TopicIdPartition;
import milena.group.message.GroupRequest.Heartbeat;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Synced;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.protocol.Errors;

/**
 * A consumer with the classic protocol. An eager one lets go of everything before it joins; a
 * cooperative one keeps its partitions, and joins again after it had to let go of some.
 */
final class SimulatedClassicConsumer implements SimulatedMember {
  private final GroupDriver driver;
  private final Random random;
  private final String name;
  private final boolean isEager;

  private String memberId = "";
  private int generation = -1;
  private Set<TopicPartition> owned = new HashSet<>();
  private int pending = -1;
  private boolean isSyncing;
  private boolean mustJoin = true;
  private int joins;
  private long hangsUntilMs;
  private boolean isLeader;

  /** The topics as of the last plan of this leader, which must plan again when they change. */
  private long plannedVersion;

  /** What the assignor adds to each assignment, for itself; null for nothing. */
  byte[] assignorData;

  SimulatedClassicConsumer(GroupDriver driver, Random random, String name, boolean isEager) {
    this.driver = driver;
    this.random = random;
    this.name = name;
    this.isEager = isEager;
  }

  @Override
  public String memberId() {
    return memberId;
  }

  @Override
  public Set<TopicIdPartition> owned() {
    return owned.stream()
        .map(each -> new TopicIdPartition(driver.topics.find(each.topic()).id(), each.partition()))
        .collect(Collectors.toSet());
  }

  @Override
  public void step(boolean mayFail) {
    if (mayFail && driver.nowMs < hangsUntilMs) {
      return;
    }
    if (mayFail) {
      switch (random.nextInt(100)) {
        case 0 -> reset("");
        case 1 -> {
          driver.ask(new Leave(List.of(new Leaver(memberId, null))));
          reset("");
        }
        case 2 -> hangsUntilMs = driver.nowMs + random.nextInt(150_000);
        default -> {}
      }
    }
    if (pending >= 0) {
      if (driver.hasResponse(pending)) {
        GroupResponse response = driver.respond(pending, GroupResponse.class);
        pending = -1;
        responded(response);
      }
    } else if (mustJoin || isLeader && plannedVersion != driver.topics.version()) {
      join();
    } else {
      onError(heartbeat());
    }
  }

  Errors heartbeat() {
    int ticket = driver.send(new Heartbeat(memberId, null, generation));
    return driver.respond(ticket, HeartbeatAccepted.class).error();
  }

  @Override
  public void lostTheCoordinator() {
    if (pending >= 0) {
      pending = -1;
      mustJoin = true;
    }
  }

  private void join() {
    if (isEager) {
      owned = new HashSet<>();
    }
    isSyncing = false;
    byte[] subscription =
        bytes(
            ConsumerProtocol.serializeSubscription(
                new Subscription(List.of("t", "u"), null, List.copyOf(owned))));
    pending =
        driver.send(
            new Join(
                memberId,
                null,
                name,
                "/127.0.0.1",
                45_000,
                60_000,
                "consumer",
                List.of(new Protocol("x", subscription)),
                String.valueOf(joins++),
                true,
                true,
                null));
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }

  private void responded(GroupResponse response) {
    if (response instanceof Joined joined) {
      if (joined.error() == Errors.MEMBER_ID_REQUIRED) {
        memberId = joined.memberId();
      } else if (joined.error() != Errors.NONE) {
        onError(joined.error());
      } else {
        memberId = joined.memberId();
        generation = joined.generation();
        isSyncing = true;
        mustJoin = false;
        isLeader = memberId.equals(joined.leader());
        Map<String, byte[]> plan = isLeader ? plan(joined) : Map.of();
        pending = driver.send(new Sync(memberId, null, generation, null, null, plan));
      }
    } else if (response instanceof Synced synced) {
      if (synced.error() != Errors.NONE) {
        onError(synced.error());
      } else {
        Assignment assignment =
            ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(synced.assignment()));
        Set<TopicPartition> assigned = new HashSet<>(assignment.partitions());
        mustJoin = !assigned.containsAll(owned);
        owned = assigned;
      }
    }
  }

  private void onError(Errors error) {
    switch (error) {
      case NONE -> {}
      case REBALANCE_IN_PROGRESS -> mustJoin = true;
      case ILLEGAL_GENERATION -> reset(memberId);
      case UNKNOWN_MEMBER_ID -> reset("");
      default -> throw new AssertionError(error);
    }
  }

  private void reset(String id) {
    memberId = id;
    generation = -1;
    owned = new HashSet<>();
    pending = -1;
    mustJoin = true;
  }

  /** As leader: deals out the partitions in turn, but none that another member still has. */
  private Map<String, byte[]> plan(Joined joined) {
    plannedVersion = driver.topics.version();
    Map<TopicPartition, String> owners = new HashMap<>();
    TreeSet<String> members = new TreeSet<>();
    for (JoinGroupResponseMember member : joined.members()) {
      members.add(member.memberId());
      ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(member.metadata()))
          .ownedPartitions()
          .forEach(partition -> owners.put(partition, member.memberId()));
    }
    Map<String, List<TopicPartition>> plan = new TreeMap<>();
    members.forEach(id -> plan.put(id, new ArrayList<>()));
    List<String> order = List.copyOf(members);
    int next = 0;
    for (String topic : List.of("t", "u")) {
      for (int i = 0; i < driver.topics.find(topic).partitions(); i++) {
        TopicPartition partition = new TopicPartition(topic, i);
        String to = order.get(next++ % order.size());
        if (owners.getOrDefault(partition, to).equals(to)) {
          plan.get(to).add(partition);
        }
      }
    }
    Map<String, byte[]> written = new HashMap<>();
    ByteBuffer data = assignorData == null ? null : ByteBuffer.wrap(assignorData);
    plan.forEach(
        (id, its) ->
            written.put(
                id, bytes(ConsumerProtocol.serializeAssignment(new Assignment(its, data)))));
    return written;
  }
}
