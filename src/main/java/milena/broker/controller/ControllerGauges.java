package milena.broker.controller;

import milena.broker.raft.MetadataLog;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.RecentQuantiles;
import milena.metrics.Samples;

/**
 * Registers the controller's metrics. Standby controllers report the same cluster state as the
 * active one.
 */
public final class ControllerGauges implements Metrics.Source {
  private static final double MICROS_PER_MS = 1000;

  private static final Family ACTIVE =
      gauge("ActiveControllerCount", "1 on the active controller, 0 on the others.");
  private static final Family FENCED_BROKERS =
      gauge("FencedBrokerCount", "Registered brokers that are fenced.");
  private static final Family ACTIVE_BROKERS =
      gauge("ActiveBrokerCount", "Registered brokers that are not fenced.");
  private static final Family STOPPING_BROKERS =
      gauge("ControlledShutdownBrokerCount", "Brokers in controlled shutdown.");
  private static final Family DEGRADATION =
      Family.own(
          Family.Kind.GAUGE,
          "milena_broker_degradation",
          "The worst state of a broker or its log directories: 0 healthy, 1 on probation, 2 demoted, 3 degraded.",
          "broker");
  private static final Family TOPICS = gauge("GlobalTopicCount", "Topics of the cluster.");
  private static final Family PARTITIONS =
      gauge("GlobalPartitionCount", "Partitions of the cluster.");
  private static final Family WITHOUT_LEADER =
      gauge("OfflinePartitionsCount", "Partitions without a leader.");
  private static final Family IMBALANCE =
      gauge("PreferredReplicaImbalanceCount", "Partitions not led by their preferred replica.");
  private static final Family APPLIED =
      gauge("LastAppliedRecordOffset", "Number of the last metadata event applied here.");
  private static final Family COMMITTED =
      gauge("LastCommittedRecordOffset", "Number of the last committed metadata event known here.");
  private static final Family TERMS =
      gauge("NewActiveControllersCount", "How often this node became the active controller.");
  private static final Family SILENT =
      gauge(
          "TimedOutBrokerHeartbeatCount",
          "How often this node fenced a broker whose heartbeats timed out.");
  private static final Family UNCLEAN =
      Family.counter(
          "kafka.controller",
          "ControllerStats",
          "UncleanLeaderElectionsPerSec",
          "Elections by this node that may have lost records.");

  private static final Family ELIGIBLE =
      Family.counter(
          "kafka.controller",
          "ControllerStats",
          "ElectionFromEligibleLeaderReplicasPerSec",
          "Elections by this node of replicas that were not in sync, but had all records.");
  private static final Family QUEUE_TIME =
      time("EventQueueTimeMs", "Time that commands wait for the controller.");
  private static final Family HANDLING_TIME =
      time("EventQueueProcessingTimeMs", "Time that the controller takes for a command.");

  private final int nodeId;
  private final MetadataLog log;
  private final ControllerCounts counts;
  private final RecentQuantiles queueTimes;
  private final RecentQuantiles handlingTimes;

  /** The sums of the last image, since a cluster may have many partitions and change rarely. */
  private volatile Partitions partitions = new Partitions(ClusterImage.EMPTY, 0, 0, 0);

  private record Partitions(ClusterImage image, int all, int withoutLeader, int imbalance) {
    static Partitions of(ClusterImage image) {
      int all = 0;
      int withoutLeader = 0;
      int imbalance = 0;
      for (TopicImage topic : image.topics().values()) {
        for (PartitionImage partition : topic.partitions()) {
          all++;
          withoutLeader += partition.hasLeader() ? 0 : 1;
          imbalance += partition.leader() == partition.replicas().get(0) ? 0 : 1;
        }
      }
      return new Partitions(image, all, withoutLeader, imbalance);
    }
  }

  public ControllerGauges(int nodeId, MetadataLog log, ControllerCounts counts) {
    this.nodeId = nodeId;
    this.log = log;
    this.counts = counts;
    this.queueTimes = new RecentQuantiles(MICROS_PER_MS, counts.queueMicros);
    this.handlingTimes = new RecentQuantiles(MICROS_PER_MS, counts.handlingMicros);
  }

  private static Family gauge(String name, String help) {
    return Family.gauge("kafka.controller", "KafkaController", name, help);
  }

  private static Family time(String name, String help) {
    return Family.summary("kafka.controller", "ControllerEventManager", name, help);
  }

  @Override
  public void read(Samples samples) {
    ClusterImage image = log.image();
    samples.add(ACTIVE, log.quorum().leader() == nodeId ? 1 : 0);
    samples.add(APPLIED, image.lastSequence());
    samples.add(COMMITTED, image.lastSequence());
    samples.add(TERMS, counts.terms.sum());
    samples.add(SILENT, counts.silent.sum());
    samples.add(UNCLEAN, counts.unclean.sum() + counts.lastKnownLeader.sum());
    samples.add(ELIGIBLE, counts.eligible.sum());
    samples.add(QUEUE_TIME, queueTimes);
    samples.add(HANDLING_TIME, handlingTimes);
    readBrokers(samples, image);
    readTopics(samples, image);
  }

  private static void readBrokers(Samples samples, ClusterImage image) {
    int fenced = 0;
    int stopping = 0;
    for (BrokerImage broker : image.brokers().values()) {
      fenced += broker.fenced() ? 1 : 0;
      stopping += broker.stopping() ? 1 : 0;
      samples.add(
          DEGRADATION, Degradation.worstOf(image, broker.id()).stage().ordinal(), "" + broker.id());
    }
    samples.add(FENCED_BROKERS, fenced);
    samples.add(ACTIVE_BROKERS, image.brokers().size() - fenced);
    samples.add(STOPPING_BROKERS, stopping);
  }

  private void readTopics(Samples samples, ClusterImage image) {
    Partitions sums = partitions;
    if (sums.image() != image) {
      sums = Partitions.of(image);
      partitions = sums;
    }
    samples.add(TOPICS, image.topics().size());
    samples.add(PARTITIONS, sums.all());
    samples.add(WITHOUT_LEADER, sums.withoutLeader());
    samples.add(IMBALANCE, sums.imbalance());
  }
}
