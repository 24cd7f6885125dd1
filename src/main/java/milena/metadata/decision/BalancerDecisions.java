package milena.metadata.decision;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import milena.common.Cordon;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.common.config.ThrottleConfig;
import milena.common.config.ThrottledReplicas;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BalancerChange;
import milena.metadata.BalancerState;
import milena.metadata.BalancerState.Move;
import milena.metadata.BalancerStep;
import milena.metadata.BalancerStep.Start;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.VerifiedImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;

/**
 * Decides the balancer's requests and steps. The balancer may act on old metadata, or run on two
 * brokers for a moment, so whatever could do harm is checked here.
 */
public record BalancerDecisions(ElectionRules rules) {
  public static Proposal<Outcome> change(ClusterImage image, BalancerChange change) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          delta.replaceConfig(
              HiddenConfig.BALANCER, changed(delta, BalancerState.of(image), change));
        });
  }

  private static BalancerState changed(
      MetadataDelta delta, BalancerState state, BalancerChange change) {
    ClusterImage image = delta.image();
    return switch (change.action()) {
      case PAUSE -> state.paused(true);
      case RESUME -> state.paused(false);
      case DRAIN -> {
        DrainCheck.requirePossible(image, change.brokers());
        change.brokers().stream()
            .filter(image.brokers()::containsKey)
            .forEach(id -> cordon(delta, id));
        yield state.withDraining(state.draining().plusAll(change.brokers()), change.amount());
      }
      case SET_FACTOR ->
          state.withFactors(
              state
                  .factors()
                  .plusAll(byTopicId(image, change, possibleFactor(image, change.amount()))));
      case END_THROTTLE_LATER ->
          state.withThrottled(state.throttled().plusAll(byTopicId(image, change, change.amount())));
      case CANCEL ->
          state
              .withDraining(HashTreePSet.empty(), 0)
              .withFactors(HashTreePMap.empty())
              .withThrottled(HashTreePMap.empty());
    };
  }

  private static void cordon(MetadataDelta delta, int id) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    Map<String, String> settings = new HashMap<>(delta.image().config(resource));
    settings.put(Cordon.SETTING, Cordon.ALL);
    delta.replaceConfig(resource, settings);
  }

  private static int possibleFactor(ClusterImage image, long factor) {
    long brokers =
        image.brokers().values().stream()
            .filter(each -> !AnnouncedLogDirs.isCordoned(image, each))
            .count();
    if (factor < 1 || factor > brokers) {
      throw Errors.INVALID_REPLICATION_FACTOR.exception(
          "The replication factor must be between 1 and %d, the number of brokers that are not cordoned."
              .formatted(brokers));
    }
    return (int) factor;
  }

  private static <V> Map<Uuid, V> byTopicId(ClusterImage image, BalancerChange change, V value) {
    Map<Uuid, V> values = new HashMap<>();
    for (String name : change.topics()) {
      if (image.topic(name) == null) {
        throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception("The topic " + name + " does not exist.");
      }
      values.put(image.topic(name).id(), value);
    }
    return values;
  }

  /**
   * Skips the parts of the step that are outdated or not allowed.
   *
   * @param handovers gets the partitions whose moves have finished
   */
  public Proposal<Outcome> step(VerifiedImage verified, BalancerStep step, Handovers handovers) {
    ClusterImage image = verified.image();
    MetadataDelta delta = new MetadataDelta(image);
    BalancerState before = BalancerState.of(image);
    List<NewReplicas> wanted = new ArrayList<>();
    PMap<TopicIdPartition, Move> moves = before.moves();
    for (TopicIdPartition id : step.cancels()) {
      if (!cancellable(image, before, id).isEmpty()) {
        Optional<List<Integer>> rest = withCompleteCopies(image.partition(id));
        wanted.add(replicas(image, id, rest));
        if (rest.isPresent()) {
          moves = moves.plus(id, new Move(moves.get(id).goal(), rest.get()));
        }
      }
    }
    for (Start start : step.starts()) {
      if (mayStart(image, before, start)
          && moves.minus(start.id()).size() < BalancerState.MAX_MOVES) {
        wanted.add(replicas(image, start.id(), Optional.of(start.to())));
        moves = moves.plus(start.id(), new Move(start.goal(), start.to()));
      }
    }
    new Reassignments(rules).alter(image, wanted, true).events().forEach(delta::add);
    BalancerState begun = before.withMoves(moves);
    BalancerState after = begun.unfinishedIn(delta.image());
    moves
        .minusAll(after.moves().keySet())
        .forEach(
            (id, move) -> {
              if (move.isOf(delta.image().partition(id))) {
                handovers.returnToPreferred(id);
              }
            });
    removeThrottles(delta, before.throttled().minusAll(after.throttled().keySet()));
    delta.replaceConfig(HiddenConfig.BALANCER, after);
    return delta.propose(Outcome.SUCCESS);
  }

  private static NewReplicas replicas(
      ClusterImage image, TopicIdPartition id, Optional<List<Integer>> brokers) {
    return new NewReplicas(image.topic(id.topicId()).name(), id.partition(), brokers);
  }

  private static boolean mayStart(ClusterImage image, BalancerState state, Start start) {
    PartitionImage partition = image.partition(start.id());
    return !state.isPaused()
        && partition != null
        && partition.hasLeader()
        && state.owns(start.id(), partition)
        && partition.replicasWanted().equals(start.from())
        && start.to().size()
            >= Math.min(
                start.from().size(),
                state.factors().getOrDefault(start.id().topicId(), Integer.MAX_VALUE))
        && start.added().stream()
            .map(image.brokers()::get)
            .allMatch(broker -> broker != null && broker.active());
  }

  /** The brokers whose copies a cancellation removes: those of its own move that are incomplete. */
  public static List<Integer> cancellable(
      ClusterImage image, BalancerState state, TopicIdPartition id) {
    PartitionImage partition = image.partition(id);
    return partition == null || !state.owns(id, partition) ? List.of() : incomplete(partition);
  }

  private static List<Integer> incomplete(PartitionImage partition) {
    return partition.reassignment().adding().stream()
        .filter(broker -> !partition.isCandidate(broker))
        .toList();
  }

  /**
   * The wanted replicas after a cancellation; empty if the whole move is reverted. Complete copies
   * stay, since writes may depend on them. A replica that was to be removed takes the place of each
   * incomplete one.
   */
  private static Optional<List<Integer>> withCompleteCopies(PartitionImage partition) {
    List<Integer> incomplete = incomplete(partition);
    if (incomplete.equals(partition.reassignment().adding())) {
      return Optional.empty();
    }
    Iterator<Integer> spared =
        partition.reassignment().removing().stream()
            .filter(broker -> !incomplete.contains(broker))
            .sorted(Comparator.comparing(broker -> !partition.isr().contains(broker)))
            .iterator();
    List<Integer> brokers = new ArrayList<>();
    for (int broker : partition.replicasWanted()) {
      if (!incomplete.contains(broker)) {
        brokers.add(broker);
      } else if (spared.hasNext()) {
        brokers.add(spared.next());
      }
    }
    return Optional.of(List.copyOf(brokers));
  }

  /** A broker's rate stays if it is another one, or if another topic is still throttled. */
  private static void removeThrottles(MetadataDelta delta, Map<Uuid, Long> rates) {
    List<String> ofTopics = List.of(ThrottledReplicas.LEADERS, ThrottledReplicas.FOLLOWERS);
    rates.keySet().stream()
        .map(delta.image()::topic)
        .filter(Objects::nonNull)
        .forEach(
            topic ->
                remove(
                    delta,
                    new ConfigResource(ConfigResource.Type.TOPIC, topic.name()),
                    (name, value) -> ofTopics.contains(name)));
    if (rates.isEmpty()
        || delta.image().configs().values().stream()
            .anyMatch(settings -> ofTopics.stream().anyMatch(settings::containsKey))) {
      return;
    }
    Set<String> texts = rates.values().stream().map(String::valueOf).collect(Collectors.toSet());
    for (int id : delta.image().brokers().keySet()) {
      remove(
          delta,
          new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)),
          (name, value) -> ThrottleConfig.RATES.contains(name) && texts.contains(value));
    }
  }

  private static void remove(
      MetadataDelta delta, ConfigResource resource, BiPredicate<String, String> which) {
    Map<String, String> settings = new HashMap<>(delta.image().config(resource));
    settings.entrySet().removeIf(each -> which.test(each.getKey(), each.getValue()));
    delta.replaceConfig(resource, settings);
  }
}
