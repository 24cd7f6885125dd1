package milena.group.sharemembers;

import java.util.Map;
import java.util.Set;
import milena.group.message.GroupType;
import milena.group.modern.ModernEvent;
import org.apache.kafka.common.Uuid;

/** Records the topics for which a share group has state at the share coordinator. */
public record TopicsStored(Map<Uuid, ShareTopic> value) implements ModernEvent {

  public TopicsStored {
    value = value == null ? null : Map.copyOf(value);
  }

  @Override
  public GroupType type() {
    return GroupType.SHARE;
  }

  /**
   * @param initializing the partitions whose state may exist or not
   * @param initialized the partitions whose state exists
   * @param isDeleting whether an administrator has deleted the states, some of which may still
   *     exist
   */
  public record ShareTopic(
      String name, Set<Integer> initializing, Set<Integer> initialized, boolean isDeleting) {

    public ShareTopic {
      initializing = Set.copyOf(initializing);
      initialized = Set.copyOf(initialized);
    }
  }
}
