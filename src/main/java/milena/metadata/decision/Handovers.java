package milena.metadata.decision;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Stage;
import milena.metadata.Leadership;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.Release;
import milena.metadata.TopicImage;
import milena.metadata.election.Election;

/**
 * Moves leadership away from degraded replicas and those that a reassignment removes, and back to
 * preferred ones. Such a leader is running, and may be the only replica with records that it has
 * acknowledged with acks=1. So the controller asks for the partition in its responses to
 * heartbeats, and elects a successor only when the leader has {@linkplain Release released} its
 * epoch. The requests are kept in memory, for one controller term.
 */
public final class Handovers {
  /** Keeps a heartbeat and its response below the frame size of messages between nodes. */
  public static final int PER_HEARTBEAT_MAX = 1_000;

  public static final int BALANCE_STEPS = 10;

  private final ElectionRules rules;
  private final boolean returnsAfterIncidents;

  /** The partitions that the periodic balancing or the balancer has chosen. */
  private Set<TopicIdPartition> balancing = new HashSet<>();

  /** The brokers that get all their leadership back as soon as they are healthy and in sync. */
  private final Set<Integer> returning = new HashSet<>();

  /** The last epoch in which each broker was active. */
  private final Map<Integer, Long> activeEpochs = new HashMap<>();

  /** By leader. */
  private Map<Integer, List<Leadership>> wanted = Map.of();

  /** The image that {@link #wanted} was derived from; null if it is outdated. */
  private ClusterImage searched;

  /**
   * @param returnsAfterIncidents {@code auto.leader.rebalance.enable}
   */
  public Handovers(ElectionRules rules, boolean returnsAfterIncidents) {
    this.rules = rules;
    this.returnsAfterIncidents = returnsAfterIncidents;
  }

  /** Call it before the controller acts on a heartbeat, which may unfence the broker. */
  public void observe(BrokerImage broker) {
    if (broker.active()) {
      activeEpochs.put(broker.id(), broker.epoch());
    }
    boolean isBackFromSilence =
        broker.fenced() && activeEpochs.getOrDefault(broker.id(), -1L) == broker.epoch();
    if (isBackFromSilence) {
      onSilent(broker.id());
    }
  }

  /** Unlike a restart, a silence is an incident, even if the node is removed for it. */
  public void onSilent(int broker) {
    if (returnsAfterIncidents) {
      returnTo(broker);
    }
  }

  public void returnTo(int broker) {
    searched = returning.add(broker) ? null : searched;
  }

  void returnToPreferred(TopicIdPartition id) {
    balancing.add(id);
    searched = null;
  }

  /**
   * Chooses more partitions for their preferred replicas. A broker that has not led yet runs that
   * code slowly at first, so it gets its partitions in {@link #BALANCE_STEPS} calls.
   *
   * @return the number of newly chosen partitions
   */
  public int balance(ClusterImage image) {
    Map<Integer, Long> room =
        image.topics().values().stream()
            .flatMap(topic -> topic.partitions().stream())
            .collect(groupingBy(Handovers::preferred, HashMap::new, counting()));
    room.replaceAll((broker, preferred) -> (preferred + BALANCE_STEPS - 1) / BALANCE_STEPS);
    int before = balancing.size();
    forEachDisplaced(
        image,
        (id, partition) -> {
          if (room.get(preferred(partition)) > 0
              && canReturn(image, partition)
              && balancing.add(id)) {
            room.merge(preferred(partition), -1L, Long::sum);
          }
        });
    searched = null;
    return balancing.size() - before;
  }

  /** Updates the requests. */
  public void check(ClusterImage image) {
    if (image != searched) {
      search(image);
      searched = image;
    }
  }

  private void search(ClusterImage image) {
    Map<Integer, List<Leadership>> found = new TreeMap<>();
    Set<TopicIdPartition> stillBalancing = new HashSet<>();
    Set<Integer> stillReturning = new HashSet<>();
    for (BrokerImage broker : image.brokers().values()) {
      if (broker.active()) {
        activeEpochs.put(broker.id(), broker.epoch());
      }
      if (returnsAfterIncidents
          && Degradation.worstOf(image, broker.id()).stage() != Stage.HEALTHY) {
        stillReturning.add(broker.id());
      }
    }
    forEachDisplaced(
        image,
        (id, partition) -> {
          boolean isReturning = returning.contains(preferred(partition));
          if (isReturning && partition.leader() != preferred(partition)) {
            stillReturning.add(preferred(partition));
          }
          boolean returns = (isReturning || balancing.contains(id)) && canReturn(image, partition);
          if (returns && balancing.contains(id)) {
            stillBalancing.add(id);
          }
          if (returns
              || Degradation.hasBetterLeader(image, partition)
              || holdsUpReassignment(image, id, partition)) {
            found
                .computeIfAbsent(partition.leader(), any -> new ArrayList<>())
                .add(new Leadership(id, partition.leaderEpoch()));
          }
        });
    wanted = found;
    balancing = stillBalancing;
    returning.clear();
    returning.addAll(stillReturning);
  }

  private boolean holdsUpReassignment(
      ClusterImage image, TopicIdPartition id, PartitionImage partition) {
    return partition.reassignment().removing().contains(partition.leader())
        && Election.isCopied(
            partition, rules.terms(image, image.topic(id.topicId()).name(), partition));
  }

  /** Visits the partitions whose leader is not the preferred replica, or is degraded. */
  private static void forEachDisplaced(
      ClusterImage image, BiConsumer<TopicIdPartition, PartitionImage> visitor) {
    for (TopicImage topic : image.topics().values()) {
      int index = 0;
      for (PartitionImage partition : topic.partitions()) {
        if (partition.leader() != preferred(partition)
            || !Degradation.of(image, partition.leader()).isEmpty()) {
          visitor.accept(new TopicIdPartition(topic.id(), index), partition);
        }
        index++;
      }
    }
  }

  private static int preferred(PartitionImage partition) {
    return partition.replicas().get(0);
  }

  private static boolean canReturn(ClusterImage image, PartitionImage partition) {
    int preferred = preferred(partition);
    return partition.leader() != preferred
        && partition.isr().contains(preferred)
        && ElectionRules.canLead(image, partition, preferred)
        && Degradation.ofReplicas(image, partition).apply(preferred).stage() == Stage.HEALTHY;
  }

  /** The epochs that this broker should release. They take turns if they are too many. */
  public List<Leadership> wantedFrom(int leader) {
    List<Leadership> all = wanted.getOrDefault(leader, List.of());
    if (all.size() > PER_HEARTBEAT_MAX) {
      Collections.rotate(all, PER_HEARTBEAT_MAX);
    }
    return all.stream().limit(PER_HEARTBEAT_MAX).toList();
  }

  /** Ends the released epochs, even those that are no longer wanted: a release is final. */
  public List<MetadataEvent> complete(ClusterImage image, int leader, List<Release> released) {
    MetadataDelta delta = new MetadataDelta(image);
    for (Release release : released) {
      Leadership each = release.leadership();
      PartitionImage partition = delta.image().partition(each.id());
      if (partition != null
          && partition.leader() == leader
          && partition.leaderEpoch() == each.leaderEpoch()) {
        new PartitionSweep(rules, delta)
            .one(each.id(), (old, terms) -> Election.handOver(old, terms.among(release::allows)));
      }
    }
    return delta.events();
  }
}
