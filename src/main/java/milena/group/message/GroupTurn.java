package milena.group.message;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Carries the inputs of one step of a group (time, topics and configs), and collects the resulting
 * events, replies and notices. Replies may be sent once the events are stored.
 *
 * @param <A> how the caller addresses a reply
 */
public final class GroupTurn<A> {
  private final long nowMs;
  private final long wallMs;
  private final GroupTopics topics;
  private final Function<String, ?> settings;
  private final List<GroupEvent> events = new ArrayList<>(1);
  private final List<Reply<A>> replies = new ArrayList<>(1);

  /** Shared and empty in nearly all turns. */
  private List<GroupNotice> notices = List.of();

  /**
   * @param nowMs monotonic time, for deadlines
   * @param wallMs milliseconds since 1970, for stored timestamps
   * @param settings the settings in effect for this group, by Kafka's names for them
   */
  public GroupTurn(long nowMs, long wallMs, GroupTopics topics, Function<String, ?> settings) {
    this.nowMs = nowMs;
    this.wallMs = wallMs;
    this.topics = topics;
    this.settings = settings;
  }

  public record Reply<A>(A to, GroupResponse response) {}

  public long nowMs() {
    return nowMs;
  }

  public long wallMs() {
    return wallMs;
  }

  public GroupTopics topics() {
    return topics;
  }

  /** A numeric config of this group, such as {@code consumer.session.timeout.ms}. */
  public int setting(String name) {
    return (Integer) settings.apply(name);
  }

  /** A string config of this group; null if it has none. */
  public String text(String name) {
    return (String) settings.apply(name);
  }

  /** A list config of this group. */
  public List<String> list(String name) {
    return ((List<?>) settings.apply(name)).stream().map(String.class::cast).toList();
  }

  public List<GroupEvent> events() {
    return events;
  }

  public List<Reply<A>> replies() {
    return replies;
  }

  public void write(GroupEvent event) {
    events.add(event);
  }

  public void reply(A to, GroupResponse response) {
    replies.add(new Reply<>(to, response));
  }

  public List<GroupNotice> notices() {
    return notices;
  }

  public void note(GroupNotice notice) {
    notices = notices.isEmpty() ? new ArrayList<>() : notices;
    notices.add(notice);
  }
}
