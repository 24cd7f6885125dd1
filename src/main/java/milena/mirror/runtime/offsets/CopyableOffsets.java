package milena.mirror.runtime.offsets;

import java.util.HashMap;
import java.util.Map;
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
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.MirrorReport;
import milena.mirror.runtime.source.SourceClient;
import milena.mirror.runtime.source.SourceRecords;
import org.apache.kafka.common.TopicPartition;

/** Decides, for one round, which of a source's offsets are valid in its mirrors. It blocks. */
final class CopyableOffsets {
  private final MirrorSource source;
  private final SourceClient client;
  private final BrokerClient brokers;
  private final Supplier<MirrorReport> survey;
  private final CopyFailures failures;
  private final GroupDifferences found;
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
      CopyFailures failures,
      GroupDifferences found) {
    this.found = found;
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

  /** The selected topics in which offsets were offered to {@link #offsetToStore}. */
  Set<String> offered() {
    return offered;
  }

  /** Limits a commit to the copied records. The comparison of topics explains a lasting lack. */
  OptionalLong offsetToStore(String group, TopicPartition at, long commit, CopiedEnds ends) {
    MirrorTopic topic = topics.get(at.topic());
    if (topic != null || source.options().topicFilter().test(at.topic())) {
      offered.add(at.topic());
    }
    if (topic == null || topic.topic().partition(at.partition()) == null) {
      if (topic == null ? isMissingTopic.test(at.topic()) : !topic.config().isPromoted()) {
        found.pending(group, at, "the partition is not mirrored yet");
      }
      return OptionalLong.empty();
    } else if (topic.config().stopped().containsKey(at.partition())) {
      return OptionalLong.empty();
    } else if (!isVerified(at)) {
      found.pending(
          group,
          at,
          "the source is not known to have the mirror's records; see 'milena mirror describe'");
      return OptionalLong.empty();
    }
    OptionalLong capped = ends.cap(at, commit);
    if (capped.isEmpty()) {
      failures.add("the leader of " + at + " is not available");
    } else if (capped.getAsLong() < commit) {
      String detail = "committed %d, but the copy ends at %d".formatted(commit, capped.getAsLong());
      if (capped.getAsLong() == surveyed.get(at).sourceEnd()
          || ends.isPromotionOffset(at, capped.getAsLong())) {
        found.add(
            Kind.SKIPPED_OFFSETS, group, at, detail, "groups continue at the end of the copy: %s.");
      } else {
        found.pending(group, at, detail);
      }
    }
    return capped;
  }

  /** Adds the source's records that a group would miss if it continued here at this offset. */
  void checkStart(String group, TopicPartition at, long offset) {
    if (!topics.containsKey(at.topic()) || !isVerified(at)) {
      return;
    }
    MirrorReport.Partition partition = surveyed.get(at);
    long from = Math.max(offset, partition.sourceStart());
    if (partition.startsLate()
        && from < partition.deletedEnd()
        && SourceRecords.mayExist(client, at, from, partition.deletedEnd())) {
      found.add(
          Kind.OFFSETS,
          group,
          at,
          "committed %d, but the mirror starts at %d".formatted(offset, partition.start()),
          "groups would skip records that only the source has: %s. Get those records from the source, and reset the group.");
    }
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
