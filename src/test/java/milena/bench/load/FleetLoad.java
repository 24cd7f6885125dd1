package milena.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/**
 * Simulates many producers that don't batch. Each has its own connection, and at most one {@code
 * acks=all} request with one record of 200 bytes in flight. One thread serves them all, because
 * thousands of stock producers would leave the brokers no CPU time.
 */
final class FleetLoad implements AutoCloseable {
  private static final String TOPIC = "fleet";
  private static final int PARTITIONS = 48;

  /** The last version whose fields have fixed positions, which bench/relay.c relies on. */
  private static final short VERSION = 8;

  /** After the length, the correlation id, two list sizes, the topic and the partition. */
  private static final int ERROR_AT = 22 + TOPIC.length();

  private final Selector selector = Selector.open();
  private final List<Producer> all = new ArrayList<>();
  private final Queue<Producer> idle = new ArrayDeque<>();
  private final LatencySamples latencies = new LatencySamples();

  private static final class Producer {
    final SocketChannel socket;
    final ByteBuffer request;
    final ByteBuffer response = ByteBuffer.allocateDirect(256);
    long dueNanos;

    Producer(InetSocketAddress leader, ByteBuffer request) throws IOException {
      this.socket = SocketChannel.open(leader);
      this.request = request.duplicate();
    }
  }

  /** Returns the JSON fields of one round. */
  static String measure(
      String system, String servers, String row, int seconds, BrokerProcesses brokers)
      throws Exception {
    int producers =
        switch (row) {
          case "fleet-5000" -> 5_000;
          case "fleet-peak", "fleet-new" -> 500;
          case "fleet-lone" -> 1;
          default -> throw new IllegalArgumentException("Unknown row: " + row);
        };
    int rate = row.equals("fleet-5000") ? 5_000 : row.equals("fleet-lone") ? 100 : 0;
    var leaders = system.equals("relay") ? relays(servers) : leaders(servers);
    try (FleetLoad fleet = new FleetLoad(leaders, producers)) {
      if (rate > 0) {
        fleet.run(rate, 1); // the brokers are still accepting the connections
      }
      return brokers.cost(() -> fleet.run(rate, seconds)) + fleet.latencies.fields("");
    }
  }

  private static List<InetSocketAddress> relays(String servers) {
    String[] all = servers.split(",");
    return IntStream.range(0, PARTITIONS)
        .mapToObj(partition -> all[partition % all.length])
        .map(server -> new InetSocketAddress(Utils.getHost(server), Utils.getPort(server)))
        .toList();
  }

  private static List<InetSocketAddress> leaders(String servers) throws Exception {
    try (Admin admin = Admin.create(ClientLatency.config(servers))) {
      if (!admin.listTopics().names().get().contains(TOPIC)) {
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3))).all().get();
      }
      ClusterWait.inSync(admin, TOPIC, 3);
      var partitions =
          admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions();
      // A leader responds once it has opened its log.
      admin
          .listOffsets(
              partitions.stream()
                  .collect(
                      Collectors.toMap(
                          each -> new TopicPartition(TOPIC, each.partition()),
                          each -> OffsetSpec.latest())))
          .all()
          .get();
      return partitions.stream()
          .map(each -> new InetSocketAddress(each.leader().host(), each.leader().port()))
          .toList();
    }
  }

  private FleetLoad(List<InetSocketAddress> leaders, int producers) throws IOException {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      ByteBuffer request = request(partition);
      for (int i = partition; i < producers; i += PARTITIONS) {
        all.add(new Producer(leaders.get(partition), request));
      }
    }
    // Consecutive requests go to different partitions.
    Collections.shuffle(all, new Random(1));
    for (Producer each : all) {
      each.socket.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      each.socket.register(selector, SelectionKey.OP_READ, each);
    }
    idle.addAll(all);
  }

  /** Without a producer id, the same bytes can be sent again. */
  private static ByteBuffer request(int partition) {
    var record = new SimpleRecord(System.currentTimeMillis(), new byte[200]);
    var records =
        new PartitionProduceData()
            .setIndex(partition)
            .setRecords(MemoryRecords.withRecords(Compression.NONE, record));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request
        .topicData()
        .add(new TopicProduceData().setName(TOPIC).setPartitionData(List.of(records)));
    var header = new RequestHeader(ApiKeys.PRODUCE, VERSION, "f", 0);
    ByteBuffer body =
        RequestUtils.serialize(header.data(), header.headerVersion(), request, VERSION);
    int bytes = body.remaining();
    return ByteBuffer.allocateDirect(Integer.BYTES + bytes).putInt(bytes).put(body);
  }

  /**
   * Returns the number of acknowledged records. A record's latency counts from when it was due.
   *
   * @param rate of all producers together, per second; 0 for as fast as possible
   */
  private int run(int rate, int seconds) throws IOException {
    latencies.begin();
    long startNanos = System.nanoTime();
    long endNanos = startNanos + TimeUnit.SECONDS.toNanos(seconds);
    long sent = 0;
    for (long nowNanos = startNanos; nowNanos < endNanos; nowNanos = System.nanoTime()) {
      for (; !idle.isEmpty(); sent++) {
        long dueNanos = rate == 0 ? nowNanos : startNanos + sent * 1_000_000_000L / rate;
        if (dueNanos > nowNanos) {
          break;
        }
        Producer next = idle.remove();
        next.dueNanos = dueNanos;
        next.socket.write(next.request.rewind());
      }
      receive();
    }
    while (idle.size() < all.size()) {
      receive();
    }
    return latencies.count();
  }

  private void receive() throws IOException {
    selector.select(1);
    for (SelectionKey key : selector.selectedKeys()) {
      Producer ready = (Producer) key.attachment();
      ByteBuffer response = ready.response;
      if (ready.socket.read(response) < 0) {
        throw new IOException("A broker has closed a connection.");
      }
      if (response.position() > ERROR_AT
          && response.position() == Integer.BYTES + response.getInt(0)) {
        Errors.forCode(response.getShort(ERROR_AT)).maybeThrow();
        latencies.add(System.nanoTime() - ready.dueNanos);
        response.clear();
        idle.add(ready);
      }
    }
    selector.selectedKeys().clear();
  }

  @Override
  public void close() throws IOException {
    selector.close();
    for (Producer each : all) {
      each.socket.close();
    }
  }
}
