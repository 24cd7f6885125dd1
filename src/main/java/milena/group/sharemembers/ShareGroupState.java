package milena.group.sharemembers;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.ConsumerEvent.GroupEpoch;
import milena.group.message.ConsumerEvent.TargetEpoch;
import milena.group.message.GroupEvent;
import milena.group.modern.GroupState;
import milena.group.sharemembers.ShareEvent.AssignedStored;
import milena.group.sharemembers.ShareEvent.EpochStored;
import milena.group.sharemembers.ShareEvent.MemberStored;
import milena.group.sharemembers.ShareEvent.ShareMember;
import milena.group.sharemembers.ShareEvent.ShareTopic;
import milena.group.sharemembers.ShareEvent.TargetEpochStored;
import milena.group.sharemembers.ShareEvent.TargetStored;
import milena.group.sharemembers.ShareEvent.TopicsStored;
import org.apache.kafka.common.Uuid;

/** What is stored of a share group. */
final class ShareGroupState extends GroupState<ShareMember, TopicIdPartition> {
  private Map<Uuid, ShareTopic> topics = Map.of();

  /** The topics with states at the share coordinator. */
  Map<Uuid, ShareTopic> topics() {
    return topics;
  }

  @Override
  public boolean isStored() {
    return super.isStored() || !topics.isEmpty();
  }

  /** The names of the topics that any member wants to read. */
  Set<String> subscribedTopics() {
    Set<String> all = new HashSet<>();
    members().values().forEach(member -> all.addAll(member.topics()));
    return all;
  }

  /** The partitions with a state. */
  Set<TopicIdPartition> initialized() {
    Set<TopicIdPartition> all = new HashSet<>();
    topics.forEach(
        (id, topic) ->
            topic.initialized().forEach(each -> all.add(new TopicIdPartition(id, each))));
    return all;
  }

  /** The events that remove everything. */
  List<GroupEvent> removal() {
    List<GroupEvent> events = new ArrayList<>();
    storedIds().forEach(id -> events.addAll(removal(id)));
    events.add(new TargetEpochStored(null));
    events.add(new TopicsStored(null));
    events.add(new EpochStored(null));
    return events;
  }

  /** The events that remove a member, in Kafka's order. */
  static List<ShareEvent> removal(String id) {
    return List.of(
        new AssignedStored(id, null), new TargetStored(id, null), new MemberStored(id, null));
  }

  void apply(ShareEvent event) {
    if (event instanceof EpochStored stored) {
      GroupEpoch value = stored.value() == null ? new GroupEpoch(0, 0) : stored.value();
      setEpoch(value.epoch(), value.metadataHash());
    } else if (event instanceof TargetEpochStored stored) {
      TargetEpoch value = stored.value() == null ? new TargetEpoch(0, 0) : stored.value();
      setTargetEpoch(value.epoch(), value.computedMs());
    } else if (event instanceof MemberStored stored) {
      setMember(stored.memberId(), stored.value());
    } else if (event instanceof TargetStored stored) {
      setTarget(stored.memberId(), stored.value());
    } else if (event instanceof AssignedStored stored) {
      setAssignment(stored.memberId(), stored.value());
    } else if (event instanceof TopicsStored stored) {
      topics = stored.value() == null ? Map.of() : stored.value();
    }
  }
}
