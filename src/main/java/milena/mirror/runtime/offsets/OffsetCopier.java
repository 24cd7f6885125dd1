package milena.mirror.runtime.offsets;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import milena.client.BrokerClient;
import milena.metadata.ClusterImage;
import milena.metadata.VerifiedImage;
import milena.metadata.mirror.MirrorSource;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Difference.Verdict;
import milena.mirror.core.MirrorReport;
import milena.mirror.runtime.offsets.DestinationGroups.Group;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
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

  private final GroupDifferences found;
  private final Map<String, SourceGroup> listed = new LinkedHashMap<>();
  private boolean hasOffsets;

  /**
   * @param brokers reaches the brokers of this cluster
   * @param survey describes all partitions, with the source's end offsets
   */
  public OffsetCopier(
      MirrorSource source,
      SourceClient client,
      BrokerClient brokers,
      ClusterImage image,
      Supplier<MirrorReport> survey,
      GroupDifferences found) {
    this.found = found;
    this.source = source;
    this.client = client;

    this.image = image;

    this.sourceGroups = new SourceGroups(client, failures);
    this.destination = new DestinationGroups(brokers, image);
    this.copyable = new CopyableOffsets(source, client, brokers, image, survey, failures, found);
    this.shares = new ShareCopier(sourceGroups, destination, copyable, failures, found);
  }

  /** Copies the offsets of all selected groups. If one group fails, the others are still copied. */
  public void copyAll() {
    destination.createOffsetsTopic();
    long readMs = System.currentTimeMillis();
    Predicate<String> isSelected = source.options().groupFilter();
    List<OffsetFetchResponseGroup> read = new ArrayList<>();
    for (Node broker : MirrorResponses.await(client.metadata(List.of())).brokers()) {
      read.addAll(sourceGroups.offsets(broker, list(broker, isSelected)));
    }
    copyAndCompare(read, readMs, any -> true);
  }

  /** Copies the last offsets of one group, once it has ended at the source. */
  public void copyGroup(String group) {
    destination.createOffsetsTopic();
    Node coordinator = sourceGroups.coordinator(group);
    Optional<SourceGroup> atSource = list(coordinator, group::equals).stream().findAny();
    // Offsets are final only if they are read after the members and transactions have ended.
    boolean hasMembers = sourceGroups.hasMembers(coordinator, group, atSource);
    failures.throwFirst();
    if (hasMembers) {
      found
          .found()
          .add(Kind.ACTIVE_GROUP, Verdict.BLOCKING, group, "%s still has members at the source.");
    } else if (atSource.filter(SourceGroup::isShare).isPresent()) {
      copyAndCompare(List.of(), 0, group::equals);
    } else if (sourceGroups.hasOpenCommit(coordinator, group, copyable.topics().values())) {
      found
          .found()
          .add(
              Kind.OFFSETS,
              Verdict.BLOCKING,
              group,
              "a transaction with offsets of %s is open at the source.");
    } else {
      // A source may list no group that has only offsets.
      listed.putIfAbsent(group, new SourceGroup(coordinator, new ListedGroup().setGroupId(group)));
      long readMs = System.currentTimeMillis();
      copyAndCompare(sourceGroups.offsets(coordinator, group), readMs, group::equals);
    }
  }

  private List<SourceGroup> list(Node broker, Predicate<String> isSelected) {
    List<SourceGroup> groups =
        sourceGroups.listedBy(broker).stream()
            .filter(group -> isSelected.test(group.id()))
            .toList();
    groups.forEach(group -> listed.put(group.id(), group));
    return groups;
  }

  /** The selected groups that were found at the source. */
  public Collection<SourceGroup> listed() {
    return listed.values();
  }

  /** The selected topics in which those groups have committed. */
  public Set<String> topics() {
    return copyable.offered();
  }

  /** Whether any of those groups has an offset to copy. */
  public boolean hasOffsets() {
    return hasOffsets;
  }

  /** Whether a group has offsets at the source, but none in a requested, selected topic. */
  public boolean readsOnlyOtherTopics(String id) {
    Set<TopicPartition> read =
        listed.containsKey(id) ? sourceGroups.partitionsOf(listed.get(id)) : Set.of();
    return !read.isEmpty()
        && read.stream()
            .map(TopicPartition::topic)
            .noneMatch(found.isRequested().and(source.options().topicFilter()));
  }

  private void copyAndCompare(
      List<OffsetFetchResponseGroup> read, long readMs, Predicate<String> isCompared) {
    List<GroupCopy> copies = copy(read, readMs);
    Map<String, Group> ownGroups = new HashMap<>();
    destination.all(failures).forEach(group -> ownGroups.put(group.id(), group));
    Function<String, Group> own =
        id -> ownGroups.getOrDefault(id, new Group(id, false, false, Map.of()));
    for (GroupCopy copy : copies) {
      Group here = own.apply(copy.group);
      hasOffsets |= !copy.isEmpty();
      copy.moved.forEach(
          (at, offset) ->
              found.kept(listed.get(copy.group), at, offset, here.offsetIn(at), here.isActive()));
    }
    Map<String, Set<TopicPartition>> committed = new HashMap<>();
    for (OffsetFetchResponseGroup group : read) {
      committed.put(group.groupId(), DestinationGroups.offsetsOf(group).keySet());
      committed.get(group.groupId()).stream()
          .filter(at -> copyable.topics().containsKey(at.topic()))
          .forEach(at -> found.consuming(listed.get(group.groupId()), at));
    }
    for (SourceGroup group : listed.values()) {
      hasOffsets |= group.isShare() && shares.copy(group, own.apply(group.id()).isActive());
    }
    Predicate<String> isSelected = source.options().groupFilter();
    for (Group group : ownGroups.values()) {
      if (isCompared.test(group.id())) {
        Set<TopicPartition> remaining = new HashSet<>(group.offsets().keySet());
        if (isSelected.test(group.id())) {
          removeCopies(group, committed.getOrDefault(group.id(), Set.of()))
              .forEach(remaining::remove);
        }
        remaining.forEach(at -> copyable.checkStart(group.id(), at, group.offsetIn(at)));
      }
    }
    failures.throwFirst();
  }

  /** Follows the deletion of offsets, once their coordinator at the source has confirmed it. */
  private List<TopicPartition> removeCopies(Group group, Set<TopicPartition> committed) {
    boolean followsDeletions =
        source.options().deletionDelayMs() == 0 && VerifiedImage.of(image).isPresent();
    List<TopicPartition> deleted = new ArrayList<>();
    group
        .offsets()
        .forEach(
            (at, own) -> {
              if (own.isCopy()
                  && !committed.contains(at)
                  && copyable.topics().containsKey(at.topic())
                  && copyable.isVerified(at)) {
                if (followsDeletions && copyable.isUnpromotedMirror(at)) {
                  deleted.add(at);
                } else {
                  found.add(
                      Kind.SKIPPED_OFFSETS,
                      group.id(),
                      at,
                      "offset " + own.offset(),
                      "groups keep copied offsets that the source no longer has: %s.");
                }
              }
            });
    if (deleted.isEmpty() || !failures.isEmpty()) {
      return List.of();
    }
    long readMs = System.currentTimeMillis();
    sourceGroups
        .offsets(sourceGroups.coordinator(group.id()), group.id())
        .forEach(again -> deleted.removeAll(DestinationGroups.offsetsOf(again).keySet()));
    if (!deleted.isEmpty() && failures.isEmpty()) {
      GroupCopy removal = new GroupCopy(group.id());
      deleted.forEach(at -> removal.add(at, GroupCopy.NO_OFFSET, ""));
      store(List.of(removal), readMs);
    }
    return deleted;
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
          .ifPresent(response -> copy.onStored(response, image, failures, found));
    }
  }

  private GroupCopy plan(OffsetFetchResponseGroup group, CopiedEnds ends) {
    GroupCopy copy = new GroupCopy(group.groupId());
    for (OffsetFetchResponseTopics topic : group.topics()) {
      for (OffsetFetchResponsePartitions commit : topic.partitions()) {
        if (commit.committedOffset() >= 0) {
          TopicPartition at = new TopicPartition(topic.name(), commit.partitionIndex());
          copyable
              .offsetToStore(copy.group, at, commit.committedOffset(), ends)
              .ifPresent(offset -> copy.add(at, offset, commit.metadata()));
        }
      }
    }
    return copy;
  }
}
