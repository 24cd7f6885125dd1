package milena.metadata;

import java.util.Map;
import java.util.stream.Collectors;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * Lists the topics that the cluster has deleted and the replicas that it has moved away: the proof
 * that a broker needs before it deletes a partition's directory. Absence from the image proves
 * nothing, because the metadata may have been lost or restored from an older copy. Keeps the newest
 * {@link #MAX} entries.
 *
 * @param order the keys, oldest first
 * @param leaderEpochs the last leader epoch whose records each removal covers
 */
public record Removals(PVector<Key> order, PMap<Key, Integer> leaderEpochs) {
  public static final Removals NONE = new Removals(TreePVector.empty(), HashTreePMap.empty());

  static final int MAX = 20_000;

  private static final String ENTRIES = "entries";
  private static final int ALL = -1;

  /** One replica, or with partition and broker -1 all replicas of a topic. */
  record Key(Uuid topicId, int partition, int brokerId) {
    static Key of(Uuid topicId) {
      return new Key(topicId, ALL, ALL);
    }
  }

  /** Whether the cluster is known to have deleted this topic. */
  public boolean hasTopic(Uuid topicId) {
    return leaderEpochs.containsKey(Key.of(topicId));
  }

  /**
   * Whether the cluster has given up this broker's replica.
   *
   * @param leaderEpoch the newest that the replica has seen. A later one than the removal's shows
   *     that the replica came back afterwards.
   */
  public boolean hasReplica(TopicIdPartition id, int brokerId, int leaderEpoch) {
    Integer removedIn = leaderEpochs.get(new Key(id.topicId(), id.partition(), brokerId));
    return hasTopic(id.topicId()) || removedIn != null && leaderEpoch <= removedIn;
  }

  Removals plusTopic(Uuid topicId) {
    return plus(Key.of(topicId), Integer.MAX_VALUE);
  }

  Removals minusTopic(Uuid topicId) {
    return minus(Key.of(topicId));
  }

  /** Adds the replicas that a change of a partition removes. */
  Removals plusReplicas(TopicIdPartition id, PartitionImage before, PartitionImage after) {
    Removals next = this;
    for (Integer broker : before.replicas()) {
      if (!after.replicas().contains(broker)) {
        next = next.plus(new Key(id.topicId(), id.partition(), broker), after.leaderEpoch());
      }
    }
    return next;
  }

  private Removals plus(Key key, int leaderEpoch) {
    Removals rest = minus(key);
    if (rest.order.size() == MAX) {
      rest = new Removals(rest.order.minus(0), rest.leaderEpochs.minus(rest.order.get(0)));
    }
    return new Removals(rest.order.plus(key), rest.leaderEpochs.plus(key, leaderEpoch));
  }

  private Removals minus(Key key) {
    return leaderEpochs.containsKey(key)
        ? new Removals(order.minus(key), leaderEpochs.minus(key))
        : this;
  }

  /** The image as a snapshot stores it. */
  public static ClusterImage stored(ClusterImage image) {
    Removals all = image.removals();
    if (all.order.isEmpty()) {
      return image;
    }
    String entries = all.order.stream().map(all::entry).collect(Collectors.joining(","));
    return image.withConfig(HiddenConfig.REMOVALS.resource(), Map.of(ENTRIES, entries));
  }

  private String entry(Key key) {
    return key.topicId + " " + key.partition + " " + key.brokerId + " " + leaderEpochs.get(key);
  }

  /**
   * Reverses {@link #stored}.
   *
   * @throws IllegalArgumentException when an entry is malformed
   */
  public static ClusterImage loaded(ClusterImage stored) {
    String entries = HiddenConfig.REMOVALS.in(stored).get(ENTRIES);
    if (entries == null) {
      return stored;
    }
    Removals all = NONE;
    for (String entry : entries.split(",")) {
      String[] fields = entry.split(" ");
      if (fields.length != 4) {
        throw new IllegalArgumentException("The image has a malformed list of removed replicas");
      }
      Key key =
          new Key(
              Uuid.fromString(fields[0]), Integer.parseInt(fields[1]), Integer.parseInt(fields[2]));
      all = all.plus(key, Integer.parseInt(fields[3]));
    }
    return stored.withConfig(HiddenConfig.REMOVALS.resource(), Map.of()).withRemovals(all);
  }

  @Override
  public String toString() {
    return "Removals[" + order.size() + "]";
  }
}
