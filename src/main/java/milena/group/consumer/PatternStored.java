package milena.group.consumer;

import java.util.Set;
import milena.group.message.GroupType;
import milena.group.modern.ModernEvent;

/** Records the topics that match a consumer group's subscribed pattern. */
public record PatternStored(String pattern, MatchedTopics value) implements ModernEvent {

  @Override
  public GroupType type() {
    return GroupType.CONSUMER;
  }

  /**
   * @param version of the topics against which the pattern was matched: {@link GroupTopics#version}
   * @param matchedMs milliseconds since 1970
   */
  public record MatchedTopics(Set<String> topics, long version, long matchedMs) {

    public MatchedTopics {
      topics = Set.copyOf(topics);
    }
  }
}
