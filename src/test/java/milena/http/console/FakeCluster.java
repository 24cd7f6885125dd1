package milena.http.console;

import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.TopicIdPartition;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.http.login.BrokerListeners;
import milena.http.login.Gate;
import milena.kafka.api.RequestContext;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.limits.FailingClients;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import milena.record.BatchBuilder;
import milena.schemas.http.UserSchemas;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.testing.CombinedNode;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/** Two brokers with topics and records in memory, which answer only ListOffsets. */
final class FakeCluster implements ClusterAccess {
  private record Stored(long offset, long timestamp, ByteBuffer batch) {}

  private final Map<TopicIdPartition, List<Stored>> logs = new HashMap<>();

  /** What the user may not do, such as "READ orders". */
  final Set<String> forbidden = new HashSet<>();

  /** Whether only the leaders of new partitions are in sync. */
  boolean followersAreDown;

  LogConfig settings = LogConfig.DEFAULT;
  long localStart;
  long lastStored = -1;
  int reads;
  final Problems problems = new Problems(1);
  private volatile ClusterImage image = ClusterImage.EMPTY;
  private final ReachableImage reachable = new ReachableImage(() -> image, problems::isDown);

  FakeCluster() {
    for (int id = 1; id <= 2; id++) {
      image =
          image.apply(
              new BrokerEvent.BrokerRegistered(
                  new BrokerImage(
                      id,
                      1,
                      new Uuid(1, id),
                      Map.of(
                          "CLIENTS",
                          new BrokerImage.Endpoint("broker-" + id + ".example", 9092, "PLAINTEXT"),
                          "INSIDE",
                          new BrokerImage.Endpoint("10.0.0." + id, 9094, "PLAINTEXT")),
                      Optional.empty(),
                      List.of(),
                      false,
                      false)));
    }
  }

  /** Creates a topic whose partitions have these leaders, with both brokers as replicas. */
  void create(String name, int... leaders) {
    List<PartitionImage> partitions =
        IntStream.of(leaders)
            .mapToObj(
                leader ->
                    new PartitionImage(
                        List.of(1, 2),
                        List.of(new Uuid(0, 1), new Uuid(0, 1)),
                        inSync(leader),
                        List.of(),
                        leader,
                        0,
                        0))
            .toList();
    image =
        image.apply(
            new TopicEvent.TopicCreated(new Uuid(5, image.topics().size()), name, partitions));
  }

  private List<Integer> inSync(int leader) {
    return leader < 0 ? List.of(2) : followersAreDown ? List.of(leader) : List.of(1, 2);
  }

  void append(String topic, int partition, long timestamp, String key, String value) {
    TopicIdPartition id = new TopicIdPartition(image.topic(topic).id(), partition);
    List<Stored> log = logs.computeIfAbsent(id, any -> new ArrayList<>());
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      ByteBuffer batch =
          builder.baseOffset(log.size()).append(timestamp, bytes(key), bytes(value)).build();
      log.add(new Stored(log.size(), timestamp, batch));
    }
  }

  private static byte[] bytes(String text) {
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public ClusterImage image() {
    return reachable.get();
  }

  @Override
  public List<Problem> problems() {
    return problems.all();
  }

  @Override
  public String listener() {
    return "CLIENTS";
  }

  @Override
  public UserSchemas schemas() {
    return new UserSchemas(
        this,
        () -> {
          throw new AssertionError("This cluster has no schemas");
        });
  }

  @Override
  public LogConfig settingsOf(String topic) {
    return settings;
  }

  @Override
  public Set<String> allowed(AclOperation operation, ResourceType type, Collection<String> names) {
    Set<String> allowed = new LinkedHashSet<>(names);
    allowed.removeIf(name -> forbidden.contains(operation + " " + name));
    return allowed;
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    if (!(request instanceof ListOffsetsRequestData requested)) {
      return CompletableFuture.failedFuture(new UnsupportedVersionException("not here"));
    }
    ListOffsetsResponseData response = new ListOffsetsResponseData();
    for (var topic : requested.topics()) {
      ListOffsetsTopicResponse its = new ListOffsetsTopicResponse().setName(topic.name());
      for (var partition : topic.partitions()) {
        its.partitions()
            .add(
                new ListOffsetsPartitionResponse()
                    .setPartitionIndex(partition.partitionIndex())
                    .setOffset(
                        offset(topic.name(), partition.partitionIndex(), partition.timestamp())));
      }
      response.topics().add(its);
    }
    return CompletableFuture.completedFuture(response);
  }

  private long offset(String topic, int partition, long timestamp) {
    List<Stored> log =
        logs.getOrDefault(new TopicIdPartition(image.topic(topic).id(), partition), List.of());
    if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
      return localStart;
    }
    if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
      return lastStored;
    }
    return timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP
        ? 0
        : timestamp == ListOffsetsRequest.LATEST_TIMESTAMP
            ? log.size()
            : log.stream()
                .filter(each -> each.timestamp() >= timestamp)
                .mapToLong(Stored::offset)
                .findFirst()
                .orElse(-1);
  }

  /** Answers with ten records at most, so that longer reads take several chunks. */
  @Override
  public CompletionStage<ReadResponse> read(int leader, ReadRequest request) {
    reads++;
    long offset = request.offset();
    List<Stored> log = logs.getOrDefault(request.partition(), List.of());
    List<Stored> read = log.subList((int) offset, (int) Math.min(log.size(), offset + 10));
    ByteBuffer all = ByteBuffer.allocate(read.stream().mapToInt(e -> e.batch().remaining()).sum());
    read.forEach(each -> all.put(each.batch().duplicate()));
    return CompletableFuture.completedFuture(
        new ReadResponse(Errors.NONE, log.size(), List.of(), all.flip()));
  }

  @Override
  public RequestContext user() {
    throw new AssertionError("This cluster has no schemas");
  }

  @Override
  public Optional<Authorizer> authorizer() {
    return Optional.empty();
  }

  /** The gate of a broker whose only listener is PLAINTEXT. */
  static Gate openGate() {
    BrokerConfig config = CombinedNode.config();
    return new Gate(
        "the console",
        Optional.empty(),
        new BrokerListeners() {
          @Override
          public BrokerConfig config() {
            return config;
          }

          @Override
          public SecureListener security(String listener) {
            return null;
          }

          @Override
          public void encrypt(Channel channel, SecureListener listener) {
            throw new AssertionError("There is no TLS.");
          }

          @Override
          public boolean isAdvertised(String host) {
            return host.startsWith("broker-");
          }

          @Override
          public FailingClients failures() {
            return new FailingClients(System::nanoTime);
          }
        });
  }
}
