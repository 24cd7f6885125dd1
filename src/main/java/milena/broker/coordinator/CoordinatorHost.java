package milena.broker.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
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
 * HostedPartition} for each partition of the internal topic that this node leads.
 */
public final class CoordinatorHost<Q, R, V> extends AbstractBehavior<CoordinatorHost.Command> {
  public sealed interface Command {}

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
   * @param dispatcher runs the coordinators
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

  private record Hosted(TopicIdPartition id, ActorRef<PartitionMessage> partition) {}

  private final Setup<Q, R, V> setup;
  private final Map<Integer, Hosted> hosted = new HashMap<>();
  private final List<Runnable> endings;
  private ClusterImage image = ClusterImage.EMPTY;

  public static <Q, R, V> Behavior<Command> create(Setup<Q, R, V> setup) {
    return Behaviors.setup(context -> new CoordinatorHost<>(context, setup));
  }

  private CoordinatorHost(ActorContext<Command> context, Setup<Q, R, V> setup) {
    super(context);
    this.setup = setup;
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
        .onMessage(Stopped.class, this::onStopped)
        .onSignal(PostStop.class, this::onPostStop)
        .build();
  }

  private Behavior<Command> onImage(ImageChanged change) {
    image = change.now();
    Set<String> gone = deletedTopics(change.old(), change.now());
    if (!gone.isEmpty()) {
      hosted
          .values()
          .forEach(each -> each.partition().tell(new PartitionMessage.TopicsDeleted(gone)));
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
      if (topic == null || !isStillLed(each, topic)) {
        hosted.remove(each.id().partition());
        getContext().stop(each.partition());
      }
    }
    for (int k = 0; k < count; k++) {
      PartitionImage partition = topic.partition(k);
      if (partition.leader() == setup.nodeId() && !hosted.containsKey(k)) {
        host(new TopicIdPartition(topic.id(), k), partition.leaderEpoch());
      }
    }
  }

  private boolean isStillLed(Hosted each, TopicImage topic) {
    PartitionImage now = topic.partition(each.id().partition());
    return topic.id().equals(each.id().topicId()) && now != null && now.leader() == setup.nodeId();
  }

  private void host(TopicIdPartition id, int leaderEpoch) {
    Hosted fresh =
        new Hosted(
            id,
            getContext()
                .spawnAnonymous(
                    HostedPartition.create(id, leaderEpoch, setup), setup.dispatcher()));
    hosted.put(id.partition(), fresh);
    getContext().watchWith(fresh.partition(), new Stopped(fresh));
  }

  private Behavior<Command> onReplicaStarted(ReplicaStarted started) {
    Hosted each = hosted.get(started.id().partition());
    if (each != null && each.id().equals(started.id())) {
      each.partition().tell(PartitionMessage.Signal.REPLICA_STARTED);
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
