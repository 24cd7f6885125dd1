package milena.group.sharemembers;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.GroupType;
import milena.group.modern.GroupState;
import milena.group.modern.ModernEvent;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.sharemembers.TopicsStored.ShareTopic;
import org.apache.kafka.common.Uuid;

/** Holds the stored state of a share group's members, with the topics that have states. */
final class ShareGroupState extends GroupState<ShareMember, TopicIdPartition> {
  private Map<Uuid, ShareTopic> topics = Map.of();

  ShareGroupState() {
    super(GroupType.SHARE);
  }

  /** The topics with states at the share coordinator, by id. */
  Map<Uuid, ShareTopic> topics() {
    return topics;
  }

  /** The partitions with a state, of the topics with these ids. */
  Set<TopicIdPartition> initialized(Collection<Uuid> topicIds) {
    Set<TopicIdPartition> all = new HashSet<>();
    for (Uuid id : topicIds) {
      if (topics.containsKey(id)) {
        topics.get(id).initialized().forEach(each -> all.add(new TopicIdPartition(id, each)));
      }
    }
    return all;
  }

  /** Several members may read the same partition. */
  @Override
  public boolean isFree(TopicIdPartition partition, String memberId) {
    return true;
  }

  @Override
  public boolean isStored() {
    return super.isStored() || !topics.isEmpty();
  }

  @Override
  protected void apply(ModernEvent event) {
    if (event instanceof TopicsStored stored) {
      topics = Objects.requireNonNullElse(stored.value(), Map.of());
    } else {
      super.apply(event);
    }
  }

  @Override
  protected List<ModernEvent> groupRemoval(TargetEpochStored target, EpochStored group) {
    return List.of(target, new TopicsStored(null), group);
  }
}
