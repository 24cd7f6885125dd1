package milena.broker.coordinator;

import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.ShardingEnvelope;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import milena.broker.group.GroupContext;
import milena.broker.group.GroupCoordinators;
import milena.broker.group.GroupCounters;
import milena.broker.partition.FilePartition;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.PartitionReplica.Append;
import milena.common.TopicIdPartition;
import milena.common.config.GroupsConfig;
import milena.group.GroupPlugins;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupResponse.Synced;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.ClusterImages;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.Rollback;
import milena.metadata.TopicEvent;
import milena.metadata.TopicImage;
import milena.record.RecordBatch;
import milena.testing.CombinedNode;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.TreePVector;

/**
 * The group coordinators of one node, with partitions in files and an image under the test's
 * control. Replicas commit at once unless told to refuse or to hold their writes.
 */
public final class CoordinatorWorld implements AutoCloseable {
  public static final int NODE = 1;

  private final ActorTestKit kit;
  private final PartitionRegistry replicas;
  private final Images images = new Images();
  private final Map<Integer, FilePartition> files = new HashMap<>();
  private final GroupCoordinators groups;
  final AtomicLong clockMs = new AtomicLong(1_000_000);
  volatile LongPredicate permitsExpiry = nowMs -> true;

  /** The error with which appends are refused; NONE to take them. */
  volatile Errors rejection = Errors.NONE;

  /** Whether the high watermark stays where it is. */
  private boolean holds;

  final List<Append> appends = new CopyOnWriteArrayList<>();

  public CoordinatorWorld(GroupsConfig config) {
    this(config, new PartitionRegistry());
  }

  /** Uses the given partitions. */
  CoordinatorWorld(GroupsConfig config, PartitionRegistry replicas) {
    this.replicas = replicas;
    kit = ActorTestKit.create(systemConfig());
    groups =
        new GroupCoordinators(
            config,
            new GroupContext(
                new VirtualTime(clockMs::get),
                images,
                new EffectiveSettings(CombinedNode.config(), images),
                new GroupCounters(),
                GroupPlugins.BUILT_IN,
                nowMs -> permitsExpiry.test(nowMs)));
    CoordinatorHost.Setup<?, ?, ?> setup =
        new CoordinatorHost.Setup<>(
            NODE,
            images,
            replicas,
            groups,
            1_024,
            Duration.ofSeconds(5),
            new VirtualTime(clockMs::get),
            DispatcherSelector.defaultDispatcher(),
            false);
    kit.spawn(CoordinatorHost.create(setup, kit.spawn(region(Map.of(groups.topic(), setup)))));
  }

  /** Stands for sharding, which needs a cluster: a message starts its entity if none runs. */
  private static Behavior<ShardingEnvelope<PartitionMessage>> region(
      Map<String, CoordinatorHost.Setup<?, ?, ?>> setups) {
    return Behaviors.receive(
        (context, envelope) -> {
          String name = envelope.entityId().replace('/', ':');
          context
              .getChild(name)
              .map(ActorRef::<PartitionMessage>unsafeUpcast)
              .orElseGet(() -> context.spawn(CoordinatorPartitionActor.create(setups), name))
              .tell(envelope.message());
          return Behaviors.same();
        });
  }

  private static Config systemConfig() {
    Config all = ConfigFactory.load();
    return ConfigFactory.parseString("akka.actor.provider = local")
        .withFallback(all.getConfig("milena").withOnlyPath("akka"))
        .withFallback(all)
        .resolve();
  }

  public GroupCoordinators groups() {
    return groups;
  }

  ActorTestKit kit() {
    return kit;
  }

  public ImageSource images() {
    return images;
  }

  /** Creates the topic, led by this node in this epoch. */
  public synchronized void lead(int partitions, int epoch) {
    Uuid id = images.current.topicIds().get(Topic.GROUP_METADATA_TOPIC_NAME);
    Uuid topicId = id == null ? Uuid.randomUuid() : id;
    image(topicId, partitions, NODE, epoch);
    for (int k = 0; k < partitions; k++) {
      if (!files.containsKey(k)) {
        host(topicId, k, epoch);
      } else {
        files.get(k).leads(true, epoch);
      }
    }
  }

  private void host(Uuid topicId, int k, int epoch) {
    FilePartition file =
        new FilePartition(new TopicIdPartition(topicId, k), Topic.GROUP_METADATA_TOPIC_NAME);
    file.toldTo(kit.spawn(replica(file)));
    file.leads(true, epoch);
    files.put(k, file.in(replicas));
  }

  /** Makes another node the leader, and waits until this one has resigned. */
  public void follow(int epoch) {
    Uuid topicId = images.current.topicIds().get(Topic.GROUP_METADATA_TOPIC_NAME);
    image(topicId, files.size(), NODE + 1, epoch);
    synchronized (this) {
      files.values().forEach(file -> file.leads(false, epoch));
    }
    await(() -> ask("any", new Describe()).equals(new Rejected(Errors.NOT_COORDINATOR)));
  }

  public PartitionRegistry replicas() {
    return replicas;
  }

  public FilePartition file(int k) {
    return files.get(k);
  }

  void image(Uuid topicId, int partitions, int leader, int epoch) {
    PartitionImage partition = ledBy(leader, epoch);
    TreePVector<PartitionImage> all = TreePVector.empty();
    for (int i = 0; i < partitions; i++) {
      all = all.plus(partition);
    }
    TopicImage topic = new TopicImage(topicId, Topic.GROUP_METADATA_TOPIC_NAME, all);
    ClusterImage old = images.current;
    images.become(
        ClusterImages.of(
            old.lastSequence() + 1,
            Optional.of("cluster"),
            old.brokers()
                .plus(
                    NODE,
                    new BrokerImage(
                        NODE,
                        1,
                        Uuid.randomUuid(),
                        Map.of("PLAINTEXT", new BrokerImage.Endpoint("here", 9092, "PLAINTEXT")),
                        Optional.empty(),
                        List.of(),
                        false,
                        false)),
            old.topics().plus(topicId, topic),
            old.topicIds().plus(topic.name(), topicId),
            old.configs(),
            0));
  }

  Uuid topicId(String name) {
    return images.current.topicIds().get(name);
  }

  /** Creates a topic with one partition. */
  public Uuid makeTopic(String name) {
    Uuid id = Uuid.randomUuid();
    ClusterImage old = images.current;
    TopicImage topic = new TopicImage(id, name, TreePVector.singleton(ledBy(NODE, 1)));
    images.become(
        ClusterImages.of(
            old.lastSequence() + 1,
            old.clusterId(),
            old.brokers(),
            old.topics().plus(id, topic),
            old.topicIds().plus(name, id),
            old.configs(),
            0));
    return id;
  }

  /** Changes settings, features and the like. */
  public void apply(MetadataEvent event) {
    images.become(images.current.apply(event));
  }

  public void deleteTopic(String name) {
    apply(new TopicEvent.TopicDeleted(topicId(name)));
  }

  /** Leaves the leader epochs as they are. */
  public void declareRollback() {
    Rollback.declare(ClusterImage.EMPTY, 0, 0, "a test").forEach(this::apply);
  }

  private static PartitionImage ledBy(int leader, int epoch) {
    return new PartitionImage(
        List.of(leader), List.of(Uuid.randomUuid()), List.of(leader), List.of(), leader, epoch, 0);
  }

  private Behavior<PartitionReplica.Command> replica(FilePartition file) {
    return Behaviors.receiveMessage(
        command -> {
          append(file, (Append) command);
          return Behaviors.same();
        });
  }

  private synchronized void append(FilePartition file, Append append) {
    boolean isFenced = append.requiredLeaderEpoch() != file.view().leaderEpoch();
    Errors error = isFenced ? Errors.FENCED_LEADER_EPOCH : rejection;
    if (error != Errors.NONE) {
      append.reject(error);
    } else {
      long base = file.view().log().logEndOffset();
      long end = base + RecordBatch.at(append.records(), 0).recordCount();
      file.write(append.records());
      append.listener().written(base);
      long committed = holds ? file.view().highWatermark() : end;
      file.publish(committed, committed);
    }
    appends.add(append);
  }

  /** Writes get into the log from now on, but aren't committed. */
  public synchronized void holdWrites() {
    holds = true;
  }

  /** Commits all that is in the logs, and all that follows. */
  public synchronized void commitWrites() {
    holds = false;
    for (FilePartition file : files.values()) {
      long end = file.view().log().logEndOffset();
      file.publish(end, end);
    }
  }

  GroupResponse ask(String groupId, GroupRequest request) {
    try {
      return groups.ask(groupId, request).toCompletableFuture().get(30, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError("No answer to " + request, e);
    }
  }

  /** Retries, as clients do, until the coordinator answers. */
  <R extends GroupResponse> R ask(String groupId, GroupRequest request, Class<R> type) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (true) {
      GroupResponse response = ask(groupId, request);
      if (type.isInstance(response)) {
        return type.cast(response);
      }
      if (System.nanoTime() > until) {
        throw new AssertionError("Still " + response);
      }
      Thread.onSpinWait();
    }
  }

  /** Joins a group as its only member, and waits until it is stable. */
  Joined join(String groupId) {
    Joined joined = ask(groupId, newMember(), Joined.class);
    ask(groupId, new Sync(joined.memberId(), null, 1, null, null, Map.of()), Synced.class);
    return joined;
  }

  static Join newMember() {
    return new Join(
        "",
        null,
        "c",
        "h",
        30_000,
        60_000,
        "consumer",
        List.of(new Protocol("range", new byte[0])),
        Uuid.randomUuid().toString(),
        false,
        true,
        null);
  }

  public static void await(BooleanSupplier condition) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue("in time", System.nanoTime() < until);
      Thread.onSpinWait();
    }
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
    files.values().forEach(FilePartition::close);
  }

  private static final class Images implements ImageSource {
    private final List<Listener> listeners = new ArrayList<>();
    private volatile ClusterImage current = ClusterImage.EMPTY;

    @Override
    public ClusterImage current() {
      return current;
    }

    @Override
    public synchronized Subscription subscribe(Listener listener) {
      listeners.add(listener);
      listener.onChange(ClusterImage.EMPTY, current);
      return () -> listeners.remove(listener);
    }

    synchronized void become(ClusterImage next) {
      ClusterImage old = current;
      current = next;
      listeners.forEach(listener -> listener.onChange(old, next));
    }
  }
}
