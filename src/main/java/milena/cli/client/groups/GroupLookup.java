package milena.cli.client.groups;

import static milena.cli.client.Results.await;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import milena.cli.client.Positions;
import milena.cli.client.Topics;
import milena.kafka.lag.GroupDescription;
import milena.kafka.lag.GroupDescription.Member;
import milena.kafka.lag.GroupLag;
import milena.kafka.lag.GroupListing;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Collects the facts of a {@link GroupLag} with Kafka's admin client, which knows older brokers,
 * follows coordinators and leaders, and fails where the user lacks a permission.
 */
final class GroupLookup {

  private GroupLookup() {}

  /** Describes a group of any type. */
  static GroupDescription find(Admin admin, String name) {
    List<String> names = List.of(name);
    try {
      return consumers(await(admin.describeConsumerGroups(names).all()).get(name));
    } catch (GroupIdNotFoundException e) {
      KafkaFuture<StreamsGroupDescription> streams =
          admin.describeStreamsGroups(names).describedGroups().get(name);
      KafkaFuture<ShareGroupDescription> shared =
          admin.describeShareGroups(names).describedGroups().get(name);
      if (exists(streams)) {
        return streams(admin, await(streams));
      } else if (exists(shared)) {
        return shared(await(shared));
      }
      throw e;
    }
  }

  private static boolean exists(KafkaFuture<?> group) {
    try {
      return await(group) != null;
    } catch (KafkaException e) {
      return false; // or the cluster doesn't know groups of this type
    }
  }

  private static GroupDescription consumers(ConsumerGroupDescription group) {
    List<Member> members = new ArrayList<>();
    for (MemberDescription each : group.members()) {
      Set<TopicPartition> read = each.assignment().topicPartitions();
      members.add(member(each.consumerId(), each.clientId(), each.host(), read));
    }
    GroupListing listing =
        listing(group.groupId(), group.type(), group.groupState(), group.coordinator());
    return new GroupDescription(listing, Errors.NONE, group.partitionAssignor(), members);
  }

  private static GroupDescription shared(ShareGroupDescription group) {
    List<Member> members = new ArrayList<>();
    for (ShareMemberDescription each : group.members()) {
      Set<TopicPartition> read = each.assignment().topicPartitions();
      members.add(member(each.consumerId(), each.clientId(), each.host(), read));
    }
    GroupListing listing =
        listing(group.groupId(), GroupType.SHARE, group.groupState(), group.coordinator());
    return new GroupDescription(listing, Errors.NONE, "", members);
  }

  private static GroupDescription streams(Admin admin, StreamsGroupDescription group) {
    Map<String, Set<TopicPartition>> inputs =
        group.members().isEmpty() ? Map.of() : inputs(admin, group);
    List<Member> members = new ArrayList<>();
    for (StreamsGroupMemberDescription each : group.members()) {
      Set<TopicPartition> read = new HashSet<>();
      for (var tasks : each.assignment().activeTasks()) {
        inputs.getOrDefault(tasks.subtopologyId(), Set.of()).stream()
            .filter(partition -> tasks.partitions().contains(partition.partition()))
            .forEach(read::add);
      }
      members.add(member(each.memberId(), each.clientId(), each.clientHost(), read));
    }
    GroupListing listing =
        listing(group.groupId(), GroupType.STREAMS, group.groupState(), group.coordinator());
    return new GroupDescription(listing, Errors.NONE, "sticky", members);
  }

  /** The partitions that each subtopology reads. */
  private static Map<String, Set<TopicPartition>> inputs(
      Admin admin, StreamsGroupDescription group) {
    Map<String, Set<TopicPartition>> inputs = new HashMap<>();
    for (var subtopology : group.subtopologies()) {
      List<String> topics = new ArrayList<>(subtopology.sourceTopics());
      topics.addAll(subtopology.repartitionSourceTopics().keySet());
      inputs.put(
          subtopology.subtopologyId(), Topics.partitions(Topics.describe(admin, topics)).keySet());
    }
    return inputs;
  }

  private static GroupListing listing(
      String name, GroupType type, GroupState state, Node coordinator) {
    return new GroupListing(name, type, state.toString(), coordinator.id());
  }

  /** The command shows neither the names of static members nor who is awaited. */
  private static Member member(String id, String client, String host, Set<TopicPartition> read) {
    return new Member(id, null, client, host, read, false);
  }

  /** The group's lag at this moment. */
  static GroupLag lag(Admin admin, GroupDescription described) {
    GroupListing group = described.listing();
    Map<TopicPartition, Long> positions =
        group.isShared() ? startOffsets(admin, group.name()) : committed(admin, group.name());
    Set<TopicPartition> all = GroupLag.partitionsOf(described.members(), positions);
    return GroupLag.of(group, described.members(), positions, Positions.ends(admin, all));
  }

  static Map<TopicPartition, Long> committed(Admin admin, String group) {
    return offsets(
        await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()),
        OffsetAndMetadata::offset);
  }

  private static Map<TopicPartition, Long> startOffsets(Admin admin, String group) {
    ListShareGroupOffsetsResult answer =
        admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
    return offsets(
        await(answer.partitionsToOffsetInfo(group)), SharePartitionOffsetInfo::startOffset);
  }

  /** The client has null for a partition without an offset. */
  private static <T> Map<TopicPartition, Long> offsets(
      Map<TopicPartition, T> answer, Function<T, Long> offset) {
    return answer.entrySet().stream()
        .filter(each -> each.getValue() != null)
        .collect(Collectors.toMap(Map.Entry::getKey, each -> offset.apply(each.getValue())));
  }
}
