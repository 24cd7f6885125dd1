package milena.bench.load;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * The steps of tiered.sh. A partition is named by the MIB of it that end up only in the store. Two
 * more segments stay on the disk of broker 1.
 *
 * <pre>
 * TieredStorageLoad SYSTEM SERVERS PIDS SEGMENT-MIB fill MIB
 * TieredStorageLoad SYSTEM SERVERS PIDS SEGMENT-MIB copy MIB WARM-SECONDS SECONDS
 * TieredStorageLoad SYSTEM SERVERS PIDS SEGMENT-MIB replica ROUNDS MIB...
 * </pre>
 */
public final class TieredStorageLoad {
  private static final int LOCAL_SEGMENTS = 2;
  private static final int PRODUCED_PARTITIONS = 6;

  /** Four such batches fit a stock consumer's fetch. */
  private static final int BATCH_RECORDS = 250;

  /** The header and the records, of which the first 64 have a shorter offset. */
  private static final int BATCH_BYTES = 61 + BATCH_RECORDS * 1034 - 64;

  private static final int BATCHES_UNDER_WAY = 4;

  private final String system;
  private final String servers;
  private final BrokerProcesses broker;
  private final long segmentBytes;
  private final Admin admin;

  private TieredStorageLoad(String[] args) {
    system = args[0];
    servers = args[1];
    broker = new BrokerProcesses(args[2]);
    segmentBytes = Long.parseLong(args[3]) << 20;
    admin = Admin.create(ClientLatency.config(servers));
  }

  public static void main(String[] args) throws Exception {
    TieredStorageLoad tiered = new TieredStorageLoad(args);
    int[] numbers = Arrays.stream(args).skip(5).mapToInt(Integer::parseInt).toArray();
    switch (args[4]) {
      case "fill" -> tiered.fill(numbers[0]);
      case "copy" -> tiered.copy(numbers[0], numbers[1], numbers[2]);
      case "replica" -> tiered.replicas(numbers[0], Arrays.copyOfRange(numbers, 1, numbers.length));
      default -> throw new IllegalArgumentException(args[4]);
    }
    System.exit(0);
  }

  private static TopicPartition partition(int mib) {
    return new TopicPartition("stored" + mib + "-0", 0);
  }

  /** The batches of the whole segments that make up so many MiB. */
  private long batches(int mib) {
    return ((long) mib << 20) / segmentBytes * (segmentBytes / BATCH_BYTES);
  }

  /** Makes a topic on broker 1, unless it is there. */
  private TargetPartitions create(String prefix, int partitions, Map<String, String> settings)
      throws Exception {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      replicas.put(i, List.of(1));
    }
    NewTopic topic = new NewTopic(prefix + "-0", replicas).configs(settings);
    while (true) {
      try {
        admin.createTopics(List.of(topic)).all().get();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof TopicExistsException) {
          return new TargetPartitions(servers, prefix, partitions);
        }
        Thread.sleep(100); // broker 1 may still be starting
      }
    }
  }

  /** Fills the partition while it has no tiering. */
  private void fill(int mib) throws Exception {
    WireConnections wire = new WireConnections(servers);
    WireConnections.Peer peer = wire.connect();
    wire.start();
    TargetPartitions.Writer writer =
        create("stored" + mib, 1, Map.of()).writer(BATCH_RECORDS, 1024);
    writer.fill(wire, List.of(peer));
    Semaphore room = new Semaphore(BATCHES_UNDER_WAY);
    long count = batches(mib) + LOCAL_SEGMENTS * (segmentBytes / BATCH_BYTES);
    for (long sent = 1; sent < count; sent++) {
      acquire(room, 1);
      writer.send(peer, 0, nanos -> room.release(nanos < 0 ? 0 : 1));
    }
    acquire(room, BATCHES_UNDER_WAY);
  }

  private static void acquire(Semaphore room, int batches) throws InterruptedException {
    if (!room.tryAcquire(batches, 60, TimeUnit.SECONDS)) {
      throw new IllegalStateException("a batch was refused, or not answered");
    }
  }

  /** Switches tiering on. Measures producers before, until all is copied, and afterwards. */
  private void copy(int mib, int warmSeconds, int seconds) throws Exception {
    WireConnections wire = new WireConnections(servers);
    LatencySamples latencies = produce(wire);
    TopicPartition partition = partition(mib);
    rest(partition, warmSeconds);
    atRest(latencies, mib, seconds);

    switchOn(partition);
    long first = awaitOffset(partition, OffsetSpec.latestTiered(), 0);
    double cpuBefore = broker.cpu();
    long began = System.nanoTime();
    latencies.begin();
    long storedEnd = batches(mib) * BATCH_RECORDS;
    long last = awaitOffset(partition, OffsetSpec.latestTiered(), storedEnd);
    latencies.end();
    double took = (System.nanoTime() - began) / 1e9;
    double bytes = (double) (last - first) / BATCH_RECORDS * BATCH_BYTES;
    wire.check();
    print(
        "producers beside a copy",
        mib,
        latencies.fields("")
            + ",\"copied_mib_per_s\":%.0f,\"cpu_s\":%.2f"
                .formatted(bytes / took / (1 << 20), broker.cpu() - cpuBefore));
    awaitOffset(partition, OffsetSpec.earliestLocal(), storedEnd);
    rest(partition, 1); // the last files are deleted
    atRest(latencies, mib, seconds);
  }

  private void atRest(LatencySamples latencies, int mib, int seconds) throws Exception {
    latencies.begin();
    rest(partition(mib), seconds);
    print("producers at rest", mib, latencies.fields(""));
  }

  /** Asks the same questions as during a copy, so that they cost the same. */
  private void rest(TopicPartition partition, int seconds) throws Exception {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (System.nanoTime() < until) {
      offset(partition, OffsetSpec.latestTiered());
    }
  }

  /** Begins to write as {@link ColdReadLoad} does, to a tiered topic. */
  private LatencySamples produce(WireConnections wire) throws Exception {
    List<WireConnections.Peer> peers = new ArrayList<>();
    for (int i = 0; i < PRODUCED_PARTITIONS; i++) {
      peers.add(wire.connect());
    }
    wire.start();
    TargetPartitions field =
        create("new", PRODUCED_PARTITIONS, Map.of("remote.storage.enable", "true"));
    TargetPartitions.Writer writer = field.writer(1, 1024);
    writer.fill(wire, peers);
    LatencySamples latencies = new LatencySamples();
    Thread sender = new Thread(() -> ColdReadLoad.send(writer, peers, latencies), "sender");
    sender.setDaemon(true);
    sender.start();
    return latencies;
  }

  private void switchOn(TopicPartition partition) throws Exception {
    long localBytes = LOCAL_SEGMENTS * segmentBytes - segmentBytes / 2;
    List<AlterConfigOp> changes =
        List.of(set("remote.storage.enable", true), set("local.retention.bytes", localBytes));
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, partition.topic());
    admin.incrementalAlterConfigs(Map.of(topic, changes)).all().get();
  }

  private static AlterConfigOp set(String name, Object value) {
    return new AlterConfigOp(new ConfigEntry(name, value.toString()), AlterConfigOp.OpType.SET);
  }

  /** Asks after a short pause. */
  private long offset(TopicPartition partition, OffsetSpec which) throws Exception {
    Thread.sleep(50);
    return admin.listOffsets(Map.of(partition, which)).partitionResult(partition).get().offset();
  }

  private long awaitOffset(TopicPartition partition, OffsetSpec which, long least)
      throws Exception {
    while (true) {
      long offset = offset(partition, which);
      if (offset >= least) {
        return offset;
      }
    }
  }

  /** Gives each partition a replica on broker 2, and takes it away. The first round warms up. */
  private void replicas(int rounds, int[] sizes) throws Exception {
    for (int round = 0; round <= rounds; round++) {
      for (int mib : sizes) {
        long began = System.nanoTime();
        assign(partition(mib), List.of(1, 2));
        if (round > 0) {
          print("new replica", mib, ",\"ms\":" + (System.nanoTime() - began) / 1_000_000);
        }
        assign(partition(mib), List.of(1));
        Thread.sleep(1000); // broker 2 deletes its files
      }
    }
  }

  /** Returns when just these replicas are in sync. */
  private void assign(TopicPartition partition, List<Integer> replicas) throws Exception {
    var wanted = Map.of(partition, Optional.of(new NewPartitionReassignment(replicas)));
    admin.alterPartitionReassignments(wanted).all().get();
    while (described(partition.topic()).isr().size() != replicas.size()) {
      Thread.sleep(10);
    }
  }

  private TopicPartitionInfo described(String topic) throws Exception {
    return admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .partitions()
        .get(0);
  }

  private void print(String row, int mib, String fields) {
    System.out.printf(
        "{\"system\":\"%s\",\"row\":\"tiered: %s\",\"x\":%d%s}%n", system, row, mib, fields);
  }
}
