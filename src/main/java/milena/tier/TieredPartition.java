package milena.tier;

import org.apache.kafka.common.Uuid;

/** A partition as a store names it. A later topic of the same name has another id. */
public record TieredPartition(String topic, Uuid topicId, int index) {
  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
