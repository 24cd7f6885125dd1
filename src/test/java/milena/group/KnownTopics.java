package milena.group;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.group.message.GroupTopics;
import org.apache.kafka.common.Uuid;

/** The topics of a test, which may change between turns. */
public final class KnownTopics implements GroupTopics {
  private final Map<String, GroupTopic> topics = new TreeMap<>();
  private final Set<Uuid> deleted = new HashSet<>();
  private long version;

  /** Whether the metadata was rolled back. */
  boolean mayBeOutdated;

  /** Whether the deleted topics are in their grace period. */
  boolean mayReturn;

  /** Creates a topic, or gives it more partitions. */
  public KnownTopics with(String name, int partitions) {
    GroupTopic before = topics.get(name);
    Uuid id = before == null ? new Uuid(1, ++version) : before.id();
    topics.put(name, new GroupTopic(id, name, partitions));
    version++;
    return this;
  }

  public void delete(String name) {
    Optional.ofNullable(topics.remove(name)).ifPresent(topic -> deleted.add(topic.id()));
    version++;
  }

  @Override
  public boolean wasDeleted(Uuid id) {
    return deleted.contains(id);
  }

  void undelete(GroupTopic topic) {
    topics.put(topic.name(), topic);
    version++;
  }

  @Override
  public boolean mayReturn(Uuid id) {
    return mayReturn && deleted.contains(id);
  }

  @Override
  public boolean mayBeOutdated() {
    return mayBeOutdated;
  }

  @Override
  public Set<String> racks(Uuid topicId, int partition) {
    return Set.of();
  }

  @Override
  public GroupTopic find(String name) {
    return topics.get(name);
  }

  @Override
  public GroupTopic find(Uuid id) {
    return topics.values().stream().filter(each -> each.id().equals(id)).findFirst().orElse(null);
  }

  @Override
  public Set<String> names() {
    return Set.copyOf(topics.keySet());
  }

  @Override
  public long version() {
    return version;
  }

  @Override
  public long hash(Collection<String> names) {
    return new TreeSet<>(names)
            .stream().map(topics::get).filter(Objects::nonNull).toList().hashCode()
        - 1L;
  }
}
