package milena.transaction.message;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import milena.common.ProducerIdAndEpoch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Holds the outcome of a transaction for a topic that was deleted before it had the markers. They
 * are written if the topic is undeleted, and dropped when its grace period ends. Until then, the
 * producer can use all partitions but these, where its next marker would end both transactions.
 *
 * @param producer the markers' identity
 */
public record DeferredMarkers(
    Uuid topicId,
    Set<TopicPartition> partitions,
    ProducerIdAndEpoch producer,
    boolean commit,
    short transactionVersion) {

  public DeferredMarkers {
    partitions = Collections.unmodifiableSet(new LinkedHashSet<>(partitions));
  }

  public DeferredMarkers without(Set<TopicPartition> others) {
    Set<TopicPartition> rest = new LinkedHashSet<>(partitions);
    rest.removeAll(others);
    return new DeferredMarkers(topicId, rest, producer, commit, transactionVersion);
  }
}
