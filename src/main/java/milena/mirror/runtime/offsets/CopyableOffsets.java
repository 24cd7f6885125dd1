package milena.mirror.runtime.offsets;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.client.BrokerClient;
import milena.metadata.ClusterImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.mirror.core.MirrorReport;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import milena.mirror.runtime.source.SourceRecords;
import org.apache.kafka.common.TopicPartition;

/** Decides, for one round, which of a source's offsets are valid in its mirrors. It blocks. */
final class CopyableOffsets {
  private static final String UNVERIFIED =
      "the source is not known to have the mirror's records; see 'milena mirror describe'";
  private static final String ADOPT =
      "; run 'milena mirror adopt', or after a failover start the group without those records";

  private final MirrorSource source;
  private final SourceClient client;
  private final BrokerClient brokers;
  private final Supplier<MirrorReport> survey;
  private final CopyFailures failures;
  private final Predicate<String> isMissingTopic;
  private final Map<String, MirrorTopic> topics = new HashMap<>();
  private final Set<String> offered = new TreeSet<>();

  /** Null until offsets were read; an earlier survey would not cover them. */
  private Map<TopicPartition, MirrorReport.Partition> surveyed;

  CopyableOffsets(
      MirrorSource source,
      SourceClient client,
      BrokerClient brokers,
      ClusterImage image,
      Supplier<MirrorReport> survey,
      CopyFailures failures) {
    this.source = source;
    this.client = client;
    this.brokers = brokers;
    this.survey = survey;
    this.failures = failures;
    this.isMissingTopic = source.missingIn(image);
    source.topics(image).forEach(topic -> topics.put(topic.name(), topic));
  }

  /** The source's mirrors, promoted or not, by name. */
  Map<String, MirrorTopic> topics() {
    return topics;
  }

  boolean isUnpromotedMirror(TopicPartition at) {
    return topics.containsKey(at.topic()) && !topics.get(at.topic()).config().isPromoted();
  }

  CopiedEnds endsOf(Stream<TopicPartition> partitions) {
    Map<TopicPartition, MirrorTopic> mirrors = new HashMap<>();
    partitions.forEach(at -> mirrors.computeIfAbsent(at, any -> topics.get(at.topic())));
    return new CopiedEnds(brokers, mirrors, failures);
  }

  /** Adds to {@code pending} why the commit can't be stored yet, or only in part. */
  OptionalLong offsetToStore(
      TopicPartition at, long commit, CopiedEnds ends, Map<TopicPartition, String> pending) {
    MirrorTopic topic = topics.get(at.topic());
    if (topic == null) {
      if (source.options().topicFilter().test(at.topic())) {
        pending.put(
            at,
            isMissingTopic.test(at.topic())
                ? "the topic is not mirrored yet"
                : "the topic has no mirror; see 'milena mirror verify'");
      }
      return OptionalLong.empty();
    }
    offered.add(at.topic());
    boolean hasStopped = topic.config().stopped().containsKey(at.partition());
    if (hasStopped || topic.topic().partition(at.partition()) == null) {
      if (hasStopped || !topic.config().isPromoted()) {
        pending.put(
            at,
            hasStopped
                ? "the mirror has stopped, so its offsets are not copied"
                : "the partition is not mirrored yet");
      }
      return OptionalLong.empty();
    }
    if (!isVerified(at)) {
      pending.put(at, UNVERIFIED);
      return OptionalLong.empty();
    }

    OptionalLong capped = ends.cap(at, commit);
    if (capped.isEmpty()) {
      failures.add("the leader of " + at + " is not available");
    } else if (capped.getAsLong() < commit && !ends.isPromotionOffset(at, capped.getAsLong())) {
      pending.put(at, "committed " + commit + ", but the mirror ends at " + capped.getAsLong());
    }
    return capped;
  }

  /**
   * Names the partitions whose further records never arrive, in the topics of all offsets that were
   * offered. A group reads those too in which it has not committed yet.
   */
  List<String> abandonedPartitions() {
    List<String> reasons = new ArrayList<>();
    for (var topic : MirrorResponses.await(client.metadata(List.copyOf(offered))).data().topics()) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        TopicPartition at = new TopicPartition(topic.name(), index);
        whyAbandoned(at).ifPresent(reason -> reasons.add(at + ": " + reason));
      }
    }
    return reasons;
  }

  private Optional<String> whyAbandoned(TopicPartition at) {
    MirrorTopic topic = topics.get(at.topic());
    if (topic.config().stopped().containsKey(at.partition())) {
      return Optional.of("the mirror has stopped");
    } else if (!topic.config().isPromoted()) {
      return Optional.empty();
    } else if (topic.topic().partition(at.partition()) == null) {
      return Optional.of("the topic was promoted without this partition" + ADOPT);
    } else if (!isVerified(at)) {
      return Optional.of(UNVERIFIED);
    }
    MirrorReport.Partition partition = surveyed.get(at);
    return partition.missing() > 0
            && SourceRecords.mayExist(client, at, partition.copiedEnd(), partition.sourceEnd())
        ? Optional.of(
            "the source's records from the promotion offset %d on are not copied%s"
                .formatted(partition.copiedEnd(), ADOPT))
        : Optional.empty();
  }

  /** Says which of the source's records a group would miss if it continued here at this offset. */
  Optional<String> skipped(TopicPartition at, long offset) {
    if (!topics.containsKey(at.topic()) || !isVerified(at)) {
      return Optional.empty();
    }
    MirrorReport.Partition partition = surveyed.get(at);
    long from = Math.max(offset, partition.sourceStart());
    return partition.startsLate()
            && from < partition.deletedEnd()
            && SourceRecords.mayExist(client, at, from, partition.deletedEnd())
        ? Optional.of(
            "committed %d, but the mirror starts at %d; get those records from the source and reset the group, or see 'milena mirror recopy'"
                .formatted(offset, partition.start()))
        : Optional.empty();
  }

  /** An offset from a log that was lost and written again would skip the mirror's records. */
  boolean isVerified(TopicPartition at) {
    if (surveyed == null) {
      surveyed =
          survey.get().partitions().stream()
              .collect(Collectors.toMap(MirrorReport.Partition::name, each -> each));
    }
    MirrorReport.Partition partition = surveyed.get(at);
    return partition != null
        && (partition.state() == MirrorReport.State.FOLLOWING
            || partition.state() == MirrorReport.State.PROMOTED)
        && partition.sourceEnd() >= partition.copiedEnd();
  }
}
