package milena.broker.partition;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Stop;
import milena.broker.partition.PartitionReplica.Stopped;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.log.disk.LogDirectory;
import milena.metadata.PartitionImage;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.tiering.runtime.TierWork;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;

/** Replicas without a node: one log directory, a manual clock, real actors. */
public final class Replicas implements AutoCloseable {
  public static final int SELF = 1;
  public static final Uuid TOPIC = new Uuid(7, 7);

  public final ActorTestKit kit =
      ActorTestKit.create(
          "replicas",
          ConfigFactory.parseString("akka.actor.provider = local")
              .withFallback(ConfigFactory.load()));
  final AtomicLong nowMs = new AtomicLong(1_700_000_000_000L);
  public final PartitionRegistry registry = new PartitionRegistry();
  final ExecutorService blocking = Executors.newFixedThreadPool(2);
  final List<ReplicaDirectory> failed = new CopyOnWriteArrayList<>();
  public final LogDirectory files;
  public final ReplicaDirectory directory;
  public final ReplicaHost host;

  public Replicas(Path path) throws IOException {
    this(path, Optional.empty());
  }

  Replicas(Path path, Optional<TierWork> tier) throws IOException {
    files = LogDirectory.open(path);
    directory = ReplicaDirectory.load(files, new Uuid(1, 1));
    host = TestHosts.alone(SELF, registry, nowMs::get, blocking, failed::add, tier);
  }

  public static TopicIdPartition id(int partition) {
    return new TopicIdPartition(TOPIC, partition);
  }

  ActorRef<Command> spawn(int partition) {
    return kit.spawn(PartitionReplica.create(id(partition), host));
  }

  /** A leader that has published its first view. */
  ActorRef<Command> leader(int partition, LogConfig config) {
    ActorRef<Command> replica = spawn(partition);
    replica.tell(new BecomeReplica("t", image(0, 0, SELF, SELF), config, directory, false));
    awaitHandle(partition);
    return replica;
  }

  PartitionHandle awaitHandle(int partition) {
    return kit.createTestProbe()
        .awaitAssert(
            () -> {
              PartitionHandle handle = registry.find(id(partition));
              if (handle == null) {
                throw new AssertionError("No replica " + partition + " yet");
              }
              return handle;
            });
  }

  PartitionView view(int partition) {
    return registry.find(id(partition)).view();
  }

  public static PartitionImage image(
      int leaderEpoch, int partitionEpoch, int leader, Integer... isr) {
    return image(leaderEpoch, partitionEpoch, leader, List.of(isr), isr);
  }

  public static PartitionImage image(
      int leaderEpoch, int partitionEpoch, int leader, List<Integer> replicas, Integer... isr) {
    List<Uuid> directories = replicas.stream().map(replica -> Uuid.ZERO_UUID).toList();
    return new PartitionImage(
        replicas, directories, List.of(isr), List.of(), leader, leaderEpoch, partitionEpoch);
  }

  /** Makes a leader fail each time its log is open again. */
  public void failByItself(ActorRef<Command> leader) {
    for (int errors = 0; errors <= ReplicaRestarts.TRIES_AT_ONCE; errors++) {
      Errors then =
          errors < ReplicaRestarts.TRIES_AT_ONCE ? Errors.NONE : Errors.KAFKA_STORAGE_ERROR;
      leader.tell(new PartitionReplica.Reconfigure(null));
      kit.createTestProbe()
          .awaitAssert(
              () -> {
                Errors error = append(leader, 1, batch("x")).await().error();
                if (error != then) {
                  throw new AssertionError(error);
                }
                return null;
              });
    }
  }

  Stopped stop(ActorRef<Command> replica, boolean clean) {
    var probe = kit.<Stopped>createTestProbe();
    replica.tell(new Stop(clean, probe.getRef()::tell));
    Stopped stopped = probe.receiveMessage();
    probe.expectTerminated(replica, Duration.ofSeconds(60));
    return stopped;
  }

  static ByteBuffer batch(long timestampMs, String... values) {
    BatchBuilder builder = new BatchBuilder(Compression.NONE);
    for (String value : values) {
      builder.append(timestampMs, null, value.getBytes());
    }
    return builder.build();
  }

  public ByteBuffer batch(String... values) {
    return batch(nowMs.get(), values);
  }

  public Response append(ActorRef<Command> replica, int acks, ByteBuffer records) {
    return append(replica, acks, records, -1, Duration.ofSeconds(30));
  }

  public Response append(
      ActorRef<Command> replica,
      int acks,
      ByteBuffer records,
      int requiredEpoch,
      Duration timeout) {
    return append(replica, acks, records, AppendOrigin.CLIENT, requiredEpoch, timeout);
  }

  public Response append(
      ActorRef<Command> replica, int acks, ByteBuffer records, AppendOrigin origin) {
    return append(replica, acks, records, origin, -1, Duration.ofSeconds(30));
  }

  private static Response append(
      ActorRef<Command> replica,
      int acks,
      ByteBuffer records,
      AppendOrigin origin,
      int requiredEpoch,
      Duration timeout) {
    Response response = new Response();
    replica.tell(
        new Append(
            records,
            (short) acks,
            origin,
            requiredEpoch,
            System.nanoTime() + timeout.toNanos(),
            response));
    return response;
  }

  @Override
  public void close() throws IOException {
    kit.shutdownTestKit();
    blocking.shutdownNow();
    files.close();
  }

  /** The result of one append. */
  public static class Response implements AppendListener {
    final CompletableFuture<AppendResult> result = new CompletableFuture<>();
    final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

    @Override
    public void released() {
      calls.add("released");
    }

    @Override
    public void completed(AppendResult completed) {
      calls.add("completed");
      result.complete(completed);
    }

    public AppendResult await() {
      try {
        return result.get(60, TimeUnit.SECONDS);
      } catch (Exception e) {
        throw new AssertionError("No answer", e);
      }
    }

    List<String> calls() {
      return new ArrayList<>(calls);
    }
  }
}
