package milena.tiering.core;

import org.apache.kafka.common.Uuid;

/** Identifies a partition in remote storage. A recreated topic of the same name has another id. */
public record TieredPartition(String topic, Uuid topicId, int index) {
  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
