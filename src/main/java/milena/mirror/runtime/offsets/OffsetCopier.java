package milena.mirror.runtime.offsets;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.client.BrokerClient;
import milena.metadata.ClusterImage;
import milena.metadata.VerifiedImage;
import milena.metadata.mirror.MirrorSource;
import milena.mirror.core.Difference;
import milena.mirror.core.MirrorReport;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;

/**
 * Copies a source's committed offsets once, and compares the groups of both clusters. Any broker
 * may do so at any time, because coordinators order the copies. The methods block, and throw a
 * KafkaException with a message for the operator.
 */
public final class OffsetCopier {
  private final MirrorSource source;
  private final SourceClient client;

  private final ClusterImage image;

  private final SourceGroups sourceGroups;
  private final DestinationGroups destination;
  private final CopyableOffsets copyable;
  private final ShareCopier shares;
  private final CopyFailures failures = new CopyFailures();

  private final List<SourceGroup> listed = new ArrayList<>();
  private final Map<String, DestinationGroups.Group> ownGroups = new HashMap<>();

  /**
   * @param brokers reaches the brokers of this cluster
   * @param survey describes all partitions, with the source's end offsets
   */
  public OffsetCopier(
      MirrorSource source,
      SourceClient client,
      BrokerClient brokers,
      ClusterImage image,
      Supplier<MirrorReport> survey) {
    this.source = source;
    this.client = client;

    this.image = image;

    this.sourceGroups = new SourceGroups(client, failures);
    this.destination = new DestinationGroups(brokers, image);
    this.copyable = new CopyableOffsets(source, client, brokers, image, survey, failures);
    this.shares = new ShareCopier(sourceGroups, destination, copyable, failures);
  }

  /**
   * Copies the offsets of all selected groups. If one group fails, the others are still copied.
   *
   * @param isRequested the topics whose differences are returned
   */
  public List<Difference> copyAll(Predicate<String> isRequested) {
    destination.createOffsetsTopic();
    long readMs = System.currentTimeMillis();
    Predicate<String> isSelected = source.options().groupFilter();
    List<OffsetFetchResponseGroup> read = new ArrayList<>();
    for (Node broker : MirrorResponses.await(client.metadata(List.of())).brokers()) {
      List<SourceGroup> groups =
          sourceGroups.listedBy(broker).stream()
              .filter(group -> isSelected.test(group.id()))
              .toList();
      listed.addAll(groups);
      read.addAll(sourceGroups.offsets(broker, groups));
    }
    List<GroupCopy> copies = copy(read, readMs);
    readOwnGroups();
    Set<String> atSource = listed.stream().map(SourceGroup::id).collect(Collectors.toSet());
    ownGroups.keySet().stream()
        .filter(isSelected)
        .filter(group -> !atSource.contains(group))
        .forEach(this::removeCopies);
    List<Difference> differences = new ArrayList<>(shares.copyAll(listed, isRequested));
    failures.throwFirst();
    differences.addAll(differences(read, copies, isRequested));
    return differences;
  }

  /** The selected groups that {@link #copyAll} has found at the source. */
  public List<SourceGroup> listed() {
    return listed;
  }

  /** Whether a group has offsets at the source, but none in a requested, selected topic. */
  public boolean readsOnlyOtherTopics(String id, Predicate<String> isRequested) {
    Set<TopicPartition> read =
        listed.stream()
            .filter(each -> each.id().equals(id))
            .findAny()
            .map(sourceGroups::partitionsOf)
            .orElse(Set.of());
    return !read.isEmpty()
        && read.stream()
            .map(TopicPartition::topic)
            .noneMatch(isRequested.and(source.options().topicFilter()));
  }

  /** Copies the offsets of one group, and says whether they are its last. */
  public GroupProgress copyGroup(String group) {
    destination.createOffsetsTopic();
    Node coordinator = sourceGroups.coordinator(group);
    Optional<SourceGroup> found =
        sourceGroups.listedBy(coordinator).stream()
            .filter(each -> each.id().equals(group))
            .findAny();

    // Offsets are final only if they are read after the members and transactions have ended.
    boolean hasMembers = sourceGroups.hasMembers(coordinator, group, found);
    GroupProgress progress =
        found.filter(SourceGroup::isShare).isPresent()
            ? shares.progress(found.get(), hasMembers)
            : copyGroup(coordinator, group, hasMembers);
    if (found.isEmpty()) {
      readOwnGroups();
      removeCopies(group);
    }
    if (progress.pending().isEmpty()) {
      // It may also have offsets here that the source lacks.
      readOwnGroups();
      List<String> pending = skips(group::equals, any -> true);
      pending.addAll(copyable.abandonedPartitions());
      progress = new GroupProgress(hasMembers, progress.hasOffsets(), pending);
    }
    failures.throwFirst();
    return progress;
  }

  private GroupProgress copyGroup(Node coordinator, String group, boolean hasMembers) {
    List<String> pending = new ArrayList<>();
    if (sourceGroups.hasOpenCommit(coordinator, group, copyable.topics().values())) {
      pending.add("a transaction with offsets of the group is open at the source");
    }
    long readMs = System.currentTimeMillis();
    boolean hasOffsets = false;
    for (GroupCopy copy : copy(sourceGroups.offsets(coordinator, group), readMs)) {
      if (!copy.moved.isEmpty()) {
        readOwnGroups();
      }
      copy.moved.forEach(
          (at, offset) -> {
            if (ownOffset(group, at) != offset) {
              GroupConflicts.add(copy.rejected, at, offset, ownOffset(group, at));
            }
          });
      copy.forEachOffset(
          (at, offset) ->
              copyable.skipped(at, offset).ifPresent(reason -> copy.pending.put(at, reason)));
      copy.pending.putAll(copy.rejected);
      copy.pending.forEach((at, reason) -> pending.add(at + ": " + reason));
      hasOffsets |= !copy.isEmpty();
    }
    return new GroupProgress(hasMembers, hasOffsets, pending);
  }

  private List<Difference> differences(
      List<OffsetFetchResponseGroup> read, List<GroupCopy> copies, Predicate<String> isRequested) {
    Set<String> active =
        listed.stream()
            .filter(SourceGroup::isActive)
            .map(SourceGroup::id)
            .collect(Collectors.toSet());
    List<String> conflicts = new ArrayList<>();
    List<String> rejections = new ArrayList<>();
    for (GroupCopy copy : copies) {
      // A group that has moved is usually ahead of its last commit at the source.
      copy.moved.forEach(
          (at, offset) -> {
            if (isRequested.test(at.topic())
                && (ownOffset(copy.group, at) < offset || active.contains(copy.group))) {
              conflicts.add(
                  GroupConflicts.describe(copy.group, at, offset, ownOffset(copy.group, at)));
            }
          });

      copy.rejected.forEach(
          (at, reason) -> {
            if (isRequested.test(at.topic())) {
              rejections.add("%s in %s (%s)".formatted(copy.group, at, reason));
            }
          });
    }

    List<String> consuming =
        read.stream()
            .filter(group -> active.contains(group.groupId()))
            .filter(
                group ->
                    group.topics().stream()
                        .anyMatch(
                            topic ->
                                copyable.topics().containsKey(topic.name())
                                    && isRequested.test(topic.name())))
            .map(OffsetFetchResponseGroup::groupId)
            .toList();
    return Stream.of(
            Difference.Kind.OFFSETS.of(conflicts, GroupConflicts.USED_IN_BOTH),
            Difference.Kind.OFFSETS.of(rejections, "offsets can't be copied: %s."),
            Difference.Kind.OFFSETS.of(skips(any -> true, isRequested), GroupConflicts.SKIPPING),
            Difference.Kind.ACTIVE_GROUP.of(consuming, GroupConflicts.CONSUMING))
        .flatMap(List::stream)
        .toList();
  }

  private List<String> skips(Predicate<String> isGroup, Predicate<String> isRequested) {
    List<String> skips = new ArrayList<>();
    for (DestinationGroups.Group group : ownGroups.values()) {
      group
          .offsets()
          .forEach(
              (at, own) -> {
                if (isGroup.test(group.id()) && isRequested.test(at.topic())) {
                  copyable
                      .skipped(at, own.offset())
                      .ifPresent(
                          reason -> skips.add("%s in %s (%s)".formatted(group.id(), at, reason)));
                }
              });
    }
    return skips;
  }

  private void readOwnGroups() {
    ownGroups.clear();
    destination.all(failures).forEach(group -> ownGroups.put(group.id(), group));
  }

  private long ownOffset(String group, TopicPartition at) {
    return Optional.ofNullable(ownGroups.get(group))
        .map(own -> own.offsets().get(at))
        .map(DestinationGroups.Offset::offset)
        .orElse(-1L);
  }

  /** Follows the deletion of a group, once its coordinator at the source has confirmed it. */
  private void removeCopies(String group) {
    if (!ownGroups.containsKey(group)
        || source.options().deletionDelayMs() > 0
        || VerifiedImage.of(image).isEmpty()
        || !failures.isEmpty()) {
      return;
    }
    List<TopicPartition> copied =
        ownGroups.get(group).offsets().entrySet().stream()
            .filter(each -> each.getValue().isCopy())
            .map(Map.Entry::getKey)
            .filter(copyable::isUnpromotedMirror)
            .toList();
    long readMs = System.currentTimeMillis();
    if (copied.stream().noneMatch(copyable::isVerified)
        || sourceGroups.offsets(sourceGroups.coordinator(group), group).stream()
            .anyMatch(found -> !DestinationGroups.offsetsOf(found).isEmpty())
        || !failures.isEmpty()) {
      return;
    }
    GroupCopy removal = new GroupCopy(group);
    copied.stream()
        .filter(copyable::isVerified)
        .forEach(at -> removal.add(at, GroupCopy.NO_OFFSET, ""));
    store(List.of(removal), readMs);
  }

  private List<GroupCopy> copy(List<OffsetFetchResponseGroup> groups, long readMs) {
    List<GroupCopy> copies = new ArrayList<>();
    for (int from = 0; from < groups.size(); from += SourceGroups.GROUPS_PER_REQUEST) {
      List<OffsetFetchResponseGroup> batch =
          groups.subList(from, Math.min(groups.size(), from + SourceGroups.GROUPS_PER_REQUEST));
      CopiedEnds ends =
          copyable.endsOf(
              batch.stream()
                  .flatMap(group -> DestinationGroups.offsetsOf(group).keySet().stream()));
      List<GroupCopy> planned = batch.stream().map(group -> plan(group, ends)).toList();
      store(planned.stream().filter(copy -> !copy.isEmpty()).toList(), readMs);
      copies.addAll(planned);
    }
    return copies;
  }

  private void store(List<GroupCopy> copies, long readMs) {
    var responses =
        copies.stream()
            .map(copy -> destination.store(copy.request(image), readMs))
            .toList()
            .iterator();
    for (GroupCopy copy : copies) {
      failures
          .await(responses.next())
          .ifPresent(response -> copy.onStored(response, image, failures));
    }
  }

  private GroupCopy plan(OffsetFetchResponseGroup group, CopiedEnds ends) {
    GroupCopy copy = new GroupCopy(group.groupId());
    for (OffsetFetchResponseTopics topic : group.topics()) {
      for (OffsetFetchResponsePartitions commit : topic.partitions()) {
        if (commit.committedOffset() >= 0) {
          TopicPartition at = new TopicPartition(topic.name(), commit.partitionIndex());
          copyable
              .offsetToStore(at, commit.committedOffset(), ends, copy.pending)
              .ifPresent(offset -> copy.add(at, offset, commit.metadata()));
        }
      }
    }
    return copy;
  }
}
