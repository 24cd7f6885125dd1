package milena.broker.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.sharding.typed.ShardingEnvelope;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.broker.partition.PartitionRegistry;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.utils.Time;

/**
 * Runs one kind of coordinator on this node. It follows the cluster image, and starts a {@link
 * CoordinatorPartitionActor} for each partition of the internal topic that this node leads.
 */
public final class CoordinatorHost<Q, R, V> extends AbstractBehavior<CoordinatorHost.Command> {
  public sealed interface Command {}

  /** The reply to {@link PartitionMessage.Start}. */
  public record Started(int partition, ActorRef<PartitionMessage> actor) implements Command {}

  private record ImageChanged(ClusterImage old, ClusterImage now) implements Command {}

  private record ReplicaStarted(TopicIdPartition id) implements Command {}

  private record Stopped(Hosted hosted) implements Command {}

  /**
   * The dependencies of coordinators.
   *
   * @param readBytes read size of loading
   * @param writeTimeout how long a response waits for its write
   * @param time deadlines use its monotonic clock, so that changing the system clock expires no
   *     member
   * @param dispatcher runs the groups
   * @param mayWait whether a request may wait for a plugin, so that no other may queue behind it
   */
  public record Setup<Q, R, V>(
      int nodeId,
      ImageSource images,
      PartitionRegistry replicas,
      Coordinators<Q, R, V> coordinators,
      int readBytes,
      Duration writeTimeout,
      Time time,
      DispatcherSelector dispatcher,
      boolean mayWait) {}

  private record Hosted(TopicIdPartition id, String entityId) {}

  private final Setup<Q, R, V> setup;
  private final ActorRef<ShardingEnvelope<PartitionMessage>> entities;
  private final Map<Integer, Hosted> hosted = new HashMap<>();

  /** These are not replaced yet: a late start would displace its successor. */
  private final Set<Hosted> starting = new HashSet<>();

  private final List<Runnable> endings;
  private ClusterImage image = ClusterImage.EMPTY;
  private long starts;

  /**
   * @param entities the shard region of {@link CoordinatorPartitionActor#ENTITY_TYPE_KEY}
   */
  public static <Q, R, V> Behavior<Command> create(
      Setup<Q, R, V> setup, ActorRef<ShardingEnvelope<PartitionMessage>> entities) {
    return Behaviors.setup(context -> new CoordinatorHost<>(context, setup, entities));
  }

  private CoordinatorHost(
      ActorContext<Command> context,
      Setup<Q, R, V> setup,
      ActorRef<ShardingEnvelope<PartitionMessage>> entities) {
    super(context);
    this.setup = setup;
    this.entities = entities;
    ActorRef<Command> self = context.getSelf();
    String topic = setup.coordinators().topic();
    this.endings =
        List.of(
            setup
                .replicas()
                .onEnter(
                    replica -> {
                      if (replica.view().name().topic().equals(topic)) {
                        self.tell(new ReplicaStarted(replica.id()));
                      }
                    }),
            setup.images().subscribe((old, now) -> self.tell(new ImageChanged(old, now)))::cancel);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(ImageChanged.class, this::onImage)
        .onMessage(ReplicaStarted.class, this::onReplicaStarted)
        .onMessage(Started.class, this::onStarted)
        .onMessage(Stopped.class, this::onStopped)
        .onSignal(PostStop.class, this::onPostStop)
        .build();
  }

  private Behavior<Command> onImage(ImageChanged change) {
    image = change.now();
    Set<String> gone = deletedTopics(change.old(), change.now());
    if (!gone.isEmpty()) {
      hosted.values().forEach(each -> send(each, new PartitionMessage.TopicsDeleted(gone)));
    }
    follow();
    return this;
  }

  /** Names whose topic is missing from the new image or has another id there. */
  private static Set<String> deletedTopics(ClusterImage old, ClusterImage now) {
    Set<String> gone = new HashSet<>();
    if (old.topicIds() != now.topicIds()) {
      old.topicIds()
          .forEach(
              (name, id) -> {
                if (!id.equals(now.topicIds().get(name))) {
                  gone.add(name);
                }
              });
    }
    return gone;
  }

  /** Hosts exactly the partitions that this node leads now. */
  private void follow() {
    TopicImage topic = image.topic(setup.coordinators().topic());
    int count = topic == null ? 0 : topic.partitions().size();
    setup.coordinators().partitionCount(count);
    for (Hosted each : List.copyOf(hosted.values())) {
      if (!starting.contains(each) && (topic == null || !isStillLed(each, topic))) {
        hosted.remove(each.id().partition());
        send(each, PartitionMessage.Signal.CLOSE);
      }
    }
    for (int k = 0; k < count; k++) {
      PartitionImage partition = topic.partition(k);
      if (partition.leader() == setup.nodeId() && !hosted.containsKey(k)) {
        host(new TopicIdPartition(topic.id(), k), partition.leaderEpoch());
      }
    }
    setup.coordinators().startingPartitions(!starting.isEmpty());
  }

  private boolean isStillLed(Hosted each, TopicImage topic) {
    PartitionImage now = topic.partition(each.id().partition());
    return topic.id().equals(each.id().topicId()) && now != null && now.leader() == setup.nodeId();
  }

  private void host(TopicIdPartition id, int leaderEpoch) {
    String topic = setup.coordinators().topic();
    Hosted fresh = new Hosted(id, "%s-%d/%d".formatted(topic, id.partition(), ++starts));
    hosted.put(id.partition(), fresh);
    starting.add(fresh);
    send(
        fresh, new PartitionMessage.Start(topic, id, leaderEpoch, getContext().getSelf().narrow()));
  }

  private void send(Hosted to, PartitionMessage message) {
    entities.tell(new ShardingEnvelope<>(to.entityId(), message));
  }

  private Behavior<Command> onStarted(Started started) {
    Hosted each = hosted.get(started.partition());
    starting.remove(each);
    getContext().watchWith(started.actor(), new Stopped(each));
    follow();
    return this;
  }

  private Behavior<Command> onReplicaStarted(ReplicaStarted started) {
    Hosted each = hosted.get(started.id().partition());
    if (each != null && each.id().equals(started.id())) {
      send(each, PartitionMessage.Signal.REPLICA_STARTED);
    }
    return this;
  }

  private Behavior<Command> onStopped(Stopped stopped) {
    if (hosted.remove(stopped.hosted().id().partition(), stopped.hosted())) {
      follow();
    }
    return this;
  }

  private Behavior<Command> onPostStop(PostStop stop) {
    endings.forEach(Runnable::run);
    return this;
  }
}
