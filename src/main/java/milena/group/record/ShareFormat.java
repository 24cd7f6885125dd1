package milena.group.record;

import static milena.common.Codec.INT32;
import static milena.common.Codec.INT64;
import static milena.common.Codec.INT8;
import static milena.common.Codec.STRING;
import static milena.common.Codec.UUID;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import milena.common.Codec;
import milena.common.FieldCursor;
import milena.common.TopicIdPartition;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.sharemembers.ShareMember;
import milena.group.sharemembers.TopicsStored;
import milena.group.sharemembers.TopicsStored.ShareTopic;
import org.apache.kafka.common.Uuid;

/**
 * Defines the record formats of share groups (KIP-932): their members, and the topics with share
 * state.
 */
final class ShareFormat {
  private static final ModernFormat FORMAT = new ModernFormat(GroupType.SHARE);

  static final List<RecordType<?, ?>> TYPES =
      List.of(
          FORMAT.member(10, ShareFormat::member),
          FORMAT.epoch(11, ShareFormat::epoch),
          FORMAT.targetEpoch(12),
          FORMAT.target(13, ModernFormat::partitions),
          FORMAT.assigned(14, ShareFormat::assignment),
          FORMAT.ofGroup(15, TopicsStored.class, ShareFormat::topics, TopicsStored::new));

  /** A topic, with those of its partitions whose states are equally far. */
  private record Listed(Uuid id, String name, List<Integer> partitions) {}

  private ShareFormat() {}

  private static ShareMember member(FieldCursor<ShareMember> fields) {
    return new ShareMember(
        fields.next(STRING, ShareMember::rackId),
        fields.next(STRING, ShareMember::clientId),
        fields.next(STRING, ShareMember::clientHost),
        fields.next(STRING.list(), ShareMember::topics));
  }

  private static GroupEpoch epoch(FieldCursor<GroupEpoch> fields) {
    return new GroupEpoch(
        fields.next(INT32, GroupEpoch::epoch), fields.next(INT64, GroupEpoch::metadataHash));
  }

  private static CurrentAssignment<TopicIdPartition> assignment(
      FieldCursor<CurrentAssignment<TopicIdPartition>> fields) {
    int epoch = fields.next(INT32, CurrentAssignment::epoch);
    int previousEpoch = fields.next(INT32, CurrentAssignment::previousEpoch);
    fields.next(INT8, each -> (byte) each.state().ordinal()); // such members are always stable
    return new CurrentAssignment<>(
        epoch,
        previousEpoch,
        CurrentAssignment.State.STABLE,
        fields.next(AssignmentFormat.PARTITIONS.codec(false, epoch), CurrentAssignment::assigned),
        Map.of());
  }

  /** Three lists: topics with states that are being created, that exist, that are being deleted. */
  private static Map<Uuid, ShareTopic> topics(FieldCursor<Map<Uuid, ShareTopic>> fields) {
    Codec<List<Listed>> list = Codec.struct(ShareFormat::listed).list();
    Map<Uuid, ShareTopic> topics = new HashMap<>();
    for (Listed each : fields.next(list, all -> with(ShareTopic::initializing, all))) {
      topics.put(
          each.id(), new ShareTopic(each.name(), Set.copyOf(each.partitions()), Set.of(), false));
    }
    for (Listed each : fields.next(list, all -> with(ShareTopic::initialized, all))) {
      ShareTopic known = topics.get(each.id());
      Set<Integer> initializing = known == null ? Set.of() : known.initializing();
      topics.put(
          each.id(),
          new ShareTopic(each.name(), initializing, Set.copyOf(each.partitions()), false));
    }
    fields
        .next(Codec.map(UUID, STRING), ShareFormat::deleting)
        .forEach(
            (id, name) -> topics.putIfAbsent(id, new ShareTopic(name, Set.of(), Set.of(), true)));
    return topics;
  }

  private static Listed listed(FieldCursor<Listed> fields) {
    return new Listed(
        fields.next(UUID, Listed::id),
        fields.next(STRING, Listed::name),
        fields.next(INT32.list(), Listed::partitions));
  }

  /** The topics that have such partitions, in order. */
  private static List<Listed> with(
      Function<ShareTopic, Set<Integer>> partitions, Map<Uuid, ShareTopic> topics) {
    List<Listed> listed = new ArrayList<>();
    for (Uuid id : new TreeSet<>(topics.keySet())) {
      List<Integer> its = partitions.apply(topics.get(id)).stream().sorted().toList();
      if (!its.isEmpty()) {
        listed.add(new Listed(id, topics.get(id).name(), its));
      }
    }
    return listed;
  }

  private static Map<Uuid, String> deleting(Map<Uuid, ShareTopic> topics) {
    Map<Uuid, String> names = new TreeMap<>();
    topics.forEach(
        (id, topic) -> {
          if (topic.isDeleting()) {
            names.put(id, topic.name());
          }
        });
    return names;
  }
}
