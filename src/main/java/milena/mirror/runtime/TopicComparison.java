package milena.mirror.runtime;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import milena.common.config.MirrorConfig.StopReason;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Difference.Verdict;
import milena.mirror.core.Differences;
import milena.mirror.core.MirrorReport.Partition;
import milena.mirror.core.MirrorReport.State;

/** Compares the topics that a source's options select with those of this cluster. */
final class TopicComparison {
  private final MirrorSource source;
  private final ClusterImage image;
  private final Predicate<String> isRequested;
  private final Differences found;

  /** The topics that differ as a whole, so that their offsets say nothing. */
  private final Set<String> unrelated = new HashSet<>();

  /**
   * @param isRequested narrows the selection
   */
  TopicComparison(
      MirrorSource source, ClusterImage image, Predicate<String> isRequested, Differences found) {
    this.source = source;
    this.image = image;
    this.isRequested = isRequested;
    this.found = found;
  }

  /** The compared topics that are or were mirrors. */
  List<MirrorTopic> mirrors() {
    return source.topics(image).stream().filter(each -> includes(each.name())).toList();
  }

  boolean includes(String topic) {
    return isRequested.test(topic) && !unrelated.contains(topic);
  }

  /** Adds what this cluster's metadata shows; skipped offsets only from the given time on. */
  void addLosses(long skippedSinceMs, Set<String> withAllTombstones) {
    for (MirrorTopic mirror : source.topics(image)) {
      String name = mirror.name();
      if (includes(name)
          && mirror.config().mayLackTombstones()
          && !withAllTombstones.contains(name)) {
        found.add(
            Kind.TOMBSTONES,
            name,
            "deletions may be missing in %s: the mirror was behind for longer than delete.retention.ms, and 'milena mirror verify' has not ruled that out."
                + (mirror.config().isPromoted()
                    ? ""
                    : " While the source is intact, 'milena mirror recopy' repairs it."));
      }
      if (includes(name) && source.skippedMs(mirror).orElse(-1L) >= skippedSinceMs) {
        found.add(
            Kind.SKIPPED_OFFSETS,
            name,
            "the source deleted records of %s before they were copied. The log names the offsets.");
      }
    }
    for (DeletedTopic deleted : DeletedTopic.all(image)) {
      if (deleted.isHeld()
          && isRequested.test(deleted.name())
          && source.topic(image, deleted.name()).isPresent()) {
        found.add(
            Kind.SET_ASIDE,
            deleted.name(),
            "earlier records of %s are set aside, and take disk space until you run 'milena topics purge'.");
      }
    }
  }

  /** Adds the topics that only one cluster has, or that are not the same in both. */
  void compareTopics(SourceQueries queries) {
    Predicate<String> isSelected = source.options().topicFilter().and(isRequested);
    for (SourceTopic topic : queries.topics()) {
      String text = isSelected.test(topic.name()) ? whyNotMirrored(topic, queries) : "";
      if (!text.isEmpty()) {
        unrelated.add(topic.name());
        found.add(Kind.TOPIC, topic.name(), text);
      }
    }
    Predicate<String> isExcluded = source.options().exceptFilter();
    for (MirrorTopic mirror : mirrors()) {
      if (isExcluded.test(mirror.name()) && queries.hasDeletedOriginalOf(mirror)) {
        unrelated.add(mirror.name());
        found.add(
            Kind.SETTING,
            mirror.name(),
            "deleted at the source, and not compared because of --except: %s.");
      } else if (!queries.shows(mirror.name())) {
        unrelated.add(mirror.name());
        if (mirror.config().isPromoted()) {
          found.add(
              Kind.ACCESS,
              mirror.name(),
              "not compared, because the source has deleted or hides it: %s.");
        } else {
          found.add(
              Kind.TOPIC,
              mirror.name(),
              "the source has deleted or hides %s. Keep the copy by promoting it with --yes, or remove it with 'milena topics delete'.");
        }
      }
    }
  }

  private String whyNotMirrored(SourceTopic topic, SourceQueries queries) {
    String name = topic.name();
    Optional<MirrorTopic> mirror = source.topic(image, name);
    if (mirror.filter(each -> each.config().isPromoted() && !each.isCopyOf(topic)).isPresent()) {
      return "not mirrored, because the source's topic is not the one that was promoted here: %s. It was recreated, or the source is another cluster. Exclude it with --except.";
    } else if (mirror.isEmpty() && image.topic(name) != null) {
      return "not mirrored, because the name already exists in this cluster: %s. Adopt the topic, or exclude it with --except. If the records here are not needed, 'milena mirror recopy' replaces them.";
    } else if (source.promoted().contains(name)) {
      return mirror.isPresent()
          ? ""
          : "not mirrored, because the topic was promoted and then deleted here: %s. Undelete it, or exclude it with --except.";
    } else if (mirror.isEmpty() && !source.policy().createsTopics()) {
      return "not mirrored, because the topic is newer than the promotion of all mirrors: %s. Repeat 'milena mirror start' to copy it.";
    } else if (queries.isEncrypted(name) && MirrorReconciler.takesKey(source, image, name)) {
      // Its records are compared nevertheless, because the mirror follows once it has the key.
      found.add(
          Kind.TOPIC,
          name,
          "encrypted at the source, but without a key here so far: %s. Grant DESCRIBE_CONFIGS at the source and give the brokers its key, or choose with --set milena.encryption.key.");
    }
    return "";
  }

  /** Whether a partition is still being copied, and is not known to have reached this offset. */
  boolean isBehind(Partition partition, long targetEnd) {
    return isCopied(partition)
        && (partition.state() != State.FOLLOWING
            || partition.copiedEnd() < targetEnd
            || partition.copiedEnd() > partition.sourceEnd());
  }

  private boolean isCopied(Partition partition) {
    return partition.state() != State.STOPPED
        && source
            .topic(image, partition.topic())
            .map(MirrorTopic::config)
            .filter(
                config -> config.isPromoted() || config.stopped().containsKey(partition.index()))
            .isEmpty();
  }

  /**
   * Adds how a partition's records differ. Call {@link #compareTopics} first.
   *
   * @param targetEnd the offset that a following mirror must have reached
   */
  void compareRecords(Partition partition, long targetEnd) {
    Optional<StopReason> stop =
        source
            .topic(image, partition.topic())
            .map(each -> each.config().stopped().get(partition.index()));
    boolean isCopied = isCopied(partition);
    Object subject = partition.name();
    String text;
    if (stop.isPresent()) {
      text = "%s has stopped, because " + stop.get().text() + ".";
    } else if (partition.state().compareTo(State.FOLLOWING) < 0) {
      text =
          "%s: "
              + partition.state()
              + (partition.reason().isEmpty() ? "" : ": " + partition.reason())
              + ".";
    } else if (partition.sourceEnd() < 0) {
      text = "the source does not report the end offset of %s.";
    } else if (partition.sourceEnd() < partition.copiedEnd()) {
      text =
          "the source's log of %s ends before the copy does, so it has lost records, and may have others that are not here.";
    } else if (!isCopied && partition.missing() > 0) {
      subject =
          "%s (offsets %d-%d)".formatted(subject, partition.copiedEnd(), partition.sourceEnd() - 1);
      text =
          "the source has records past the promotion offset of %s, which are not copied. Stop the producer that still writes there, save them with 'milena consume', and send them here. After a rehearsal, adopt the topic instead.";
    } else if (isCopied && partition.copiedEnd() < targetEnd) {
      text =
          partition.copiedEnd() < partition.sourceStableEnd()
              ? "the source has records of %s that are not copied yet."
              : "a transaction that is open at the source holds back %s.";
    } else {
      return;
    }
    found.add(Kind.RECORDS, isCopied ? Verdict.BLOCKING : Verdict.ACCEPTABLE, subject, text);
  }

  /**
   * Whether the source has none of the topics that are being mirrored. It was then probably rebuilt
   * with its cluster id, and nothing that it says may change this cluster.
   */
  boolean isRebuilt(List<SourceTopic> ofSource) {
    return mirrors().stream().anyMatch(mirror -> !mirror.config().isPromoted())
        && ofSource.stream()
            .noneMatch(
                topic ->
                    source
                        .topic(image, topic.name())
                        .filter(mirror -> mirror.isCopyOf(topic))
                        .isPresent());
  }
}
