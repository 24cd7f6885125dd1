package milena.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Gives fresh brokers many of one thing, and prints the time that they take, their CPU time, the
 * same at rest, and how much more of their heaps is in use afterwards.
 *
 * <pre>
 * ScalingCost SYSTEM SERVERS "PIDS" members|ids|groups|names|connections|partitions COUNT ROW REST-SECONDS
 * </pre>
 */
public final class ScalingCost {
  private static final String TOPIC = "scale";
  private static final int NAME_CHARS = 4096;
  private static final int CONNECTIONS = 100;
  private static final int PARTITIONS_PER_TOPIC = 500;

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final WireConnections wire;
  private final String[] pids;

  private ScalingCost(String servers, String[] pids) throws IOException {
    this.wire = new WireConnections(servers);
    this.pids = pids;
    wire.start();
  }

  public static void main(String[] args) throws Exception {
    String servers = args[1];
    String part = args[3];
    int count = Integer.parseInt(args[4]);
    ScalingCost scale = new ScalingCost(servers, args[2].split(" "));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      // With the default replicas, so that it keeps a leader when a node is killed.
      Optional<Integer> partitions = Optional.of(part.equals("members") ? count : 1);
      NewTopic topic = new NewTopic(TOPIC, partitions, Optional.empty());
      admin.createTopics(List.of(topic)).all().get();
    }
    if (!part.equals("partitions") && !part.equals("connections")) {
      scale.openCoordinators();
    }
    double heapBefore = scale.heapMiB();
    double cpuBefore = scale.cpuSeconds();
    long startNanos = System.nanoTime();
    switch (part) {
      case "members" -> scale.members(count);
      case "ids" -> scale.each(count, i -> transactionalId("id-" + i));
      case "groups" -> scale.each(count, i -> commit("group-" + i));
      case "names" -> scale.names(count);
      case "connections" -> scale.connections(count);
      case "partitions" ->
          ClientLatency.create(servers, "many", count / PARTITIONS_PER_TOPIC, PARTITIONS_PER_TOPIC);
      default -> throw new IllegalArgumentException(part);
    }
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    double cpu = scale.cpuSeconds() - cpuBefore;
    double cpuAtRest = scale.cpuSecondsPerMinute(Integer.parseInt(args[6]));
    System.out.printf(
        Locale.ROOT,
        "{\"system\":\"%s\",\"row\":\"scale: %s\",\"x\":%d,\"s\":%.2f,\"cpu_s\":%.2f,"
            + "\"rest_cpu_s_per_min\":%.2f,\"heap_mib\":%.1f}%n",
        args[0],
        args[5],
        count,
        seconds,
        cpu,
        cpuAtRest,
        (scale.heapMiB() - heapBefore) / scale.pids.length);
    System.exit(0);
  }

  /** A request, and who sends it. */
  private record Ask(ApiMessage body, int version, String clientId) {
    Ask(ApiMessage body, int version) {
      this(body, version, "bench");
    }

    Ask from(String client) {
      return new Ask(body, version, client);
    }
  }

  private static Ask transactionalId(String id) {
    return new Ask(
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000), 4);
  }

  private static Ask commit(String group) {
    OffsetCommitRequestData.OffsetCommitRequestTopic topic =
        new OffsetCommitRequestData.OffsetCommitRequestTopic()
            .setName(TOPIC)
            .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()));
    return new Ask(new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic)), 8);
  }

  private static Ask fetchSession(String rack) {
    FetchRequestData.FetchTopic topic =
        new FetchRequestData.FetchTopic()
            .setTopic(TOPIC)
            .setPartitions(List.of(new FetchRequestData.FetchPartition()));
    return new Ask(
        new FetchRequestData().setSessionEpoch(0).setRackId(rack).setTopics(List.of(topic)), 12);
  }

  /** Has the internal topics made, and each of their partitions loaded. */
  private void openCoordinators() throws Exception {
    for (byte type : new byte[] {0, 1}) {
      each(1, i -> new Ask(new FindCoordinatorRequestData().setKey("any").setKeyType(type), 3));
    }
    each(500, i -> i % 2 == 0 ? commit("first-" + i / 2) : transactionalId("first-" + i / 2));
  }

  /** Sends these requests over a hundred connections, one at a time on each. */
  private void each(int count, IntFunction<Ask> asks) throws Exception {
    CountDownLatch done = new CountDownLatch(count);
    for (int i = 0; i < Math.min(count, CONNECTIONS); i++) {
      sendFrom(wire.connect(), i, count, asks, done);
    }
    await(done);
  }

  private void sendFrom(
      WireConnections.Peer peer, int next, int count, IntFunction<Ask> asks, CountDownLatch done) {
    if (next < count) {
      insist(
          peer,
          asks.apply(next),
          answer -> {
            done.countDown();
            sendFrom(peer, next + CONNECTIONS, count, asks, done);
          });
    }
  }

  /** Each connection opens, fetches once without a session, and stays. */
  private void connections(int count) throws Exception {
    Ask fetch = fetchSession("");
    ((FetchRequestData) fetch.body()).setSessionEpoch(-1);
    CountDownLatch done = new CountDownLatch(count);
    for (int i = 0; i < count; i++) {
      insist(wire.connect(), fetch, answer -> done.countDown());
    }
    await(done);
  }

  /** Each client has a connection, a group, a transactional id and a fetch session. */
  private void names(int count) throws Exception {
    CountDownLatch done = new CountDownLatch(3 * count);
    for (int i = 0; i < count; i++) {
      String name = (i + "x".repeat(NAME_CHARS)).substring(0, NAME_CHARS);
      WireConnections.Peer peer = wire.connect();
      for (Ask ask : List.of(commit(name), transactionalId(name), fetchSession(name))) {
        insist(peer, ask.from(name), answer -> done.countDown());
      }
    }
    await(done);
  }

  /** Members join at once, and have settled when each owns exactly one partition. */
  private void members(int count) throws Exception {
    List<WireConnections.Peer> peers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      peers.add(wire.connect());
    }
    Settling settling = new Settling(count);
    for (WireConnections.Peer peer : peers) {
      ConsumerGroupHeartbeatRequestData join =
          new ConsumerGroupHeartbeatRequestData()
              .setGroupId("many")
              .setMemberId(Uuid.randomUuid().toString())
              .setRebalanceTimeoutMs(300_000)
              .setSubscribedTopicNames(List.of(TOPIC))
              .setTopicPartitions(List.of());
      beat(peer, join, 0, settling);
    }
    await(settling.done);
  }

  /** Counts the members that own one partition. Only the thread that reads answers uses it. */
  private static final class Settling {
    private final CountDownLatch done = new CountDownLatch(1);
    private int unsettled;

    Settling(int members) {
      unsettled = members;
    }

    void changed(int ownedBefore, int ownedNow) {
      unsettled += (ownedBefore == 1 ? 1 : 0) - (ownedNow == 1 ? 1 : 0);
      if (unsettled == 0) {
        done.countDown();
      }
    }
  }

  /** As a stock consumer does, a member confirms a new assignment at once. */
  private void beat(
      WireConnections.Peer peer,
      ConsumerGroupHeartbeatRequestData beat,
      int owned,
      Settling settling) {
    insist(
        peer,
        new Ask(beat, 1),
        message -> {
          ConsumerGroupHeartbeatResponseData answer = (ConsumerGroupHeartbeatResponseData) message;
          ConsumerGroupHeartbeatRequestData next =
              new ConsumerGroupHeartbeatRequestData()
                  .setGroupId(beat.groupId())
                  .setMemberId(beat.memberId())
                  .setMemberEpoch(answer.memberEpoch());
          if (answer.assignment() == null) {
            timer.schedule(
                () -> beat(peer, next, owned, settling),
                answer.heartbeatIntervalMs(),
                TimeUnit.MILLISECONDS);
            return;
          }
          next.setTopicPartitions(
              answer.assignment().topicPartitions().stream()
                  .map(
                      topic ->
                          new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                              .setTopicId(topic.topicId())
                              .setPartitions(topic.partitions()))
                  .toList());
          int now =
              next.topicPartitions().stream().mapToInt(topic -> topic.partitions().size()).sum();
          settling.changed(owned, now);
          beat(peer, next, now, settling);
        });
  }

  /** Sends a request, and again after each error that a client would retry. */
  private void insist(WireConnections.Peer peer, Ask ask, Consumer<ApiMessage> then) {
    ApiKeys api = ApiKeys.forId(ask.body().apiKey());
    WireConnections.Answer answer =
        (body, nanos) -> {
          AbstractResponse response =
              AbstractResponse.parseResponse(
                  api, new ByteBufferAccessor(body), (short) ask.version());
          Errors error =
              response.errorCounts().keySet().stream()
                  .filter(each -> each != Errors.NONE)
                  .findAny()
                  .orElse(null);
          if (error == null) {
            then.accept(response.data());
          } else if (error.exception() instanceof RetriableException) {
            timer.schedule(() -> insist(peer, ask, then), 100, TimeUnit.MILLISECONDS);
          } else {
            throw error.exception();
          }
        };
    try {
      byte[] frame = WireConnections.frame(api, ask.version(), ask.clientId(), ask.body());
      peer.send(api, ask.version(), answer, ByteBuffer.wrap(frame));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void await(CountDownLatch done) throws InterruptedException {
    while (!done.await(100, TimeUnit.MILLISECONDS)) {
      wire.check();
    }
  }

  /** What is alive in the brokers' heaps: the histogram collects the garbage first. */
  private double heapMiB() throws IOException {
    double bytes = 0;
    for (String pid : pids) {
      Process jcmd = new ProcessBuilder("jcmd", pid, "GC.class_histogram").start();
      String[] words = new String(jcmd.getInputStream().readAllBytes()).strip().split("\\s+");
      bytes += Long.parseLong(words[words.length - 1]);
    }
    return bytes / (1 << 20);
  }

  /** Waits for half of these seconds, and then measures for all of them. */
  private double cpuSecondsPerMinute(int seconds) throws Exception {
    Thread.sleep(seconds * 500L);
    double before = cpuSeconds();
    Thread.sleep(seconds * 1000L);
    return (cpuSeconds() - before) * 60 / seconds;
  }

  private double cpuSeconds() throws IOException {
    return new BrokerProcesses(String.join(" ", pids)).cpu();
  }
}
