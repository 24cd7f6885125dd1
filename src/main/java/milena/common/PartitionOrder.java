package milena.common;

import java.util.Comparator;
import org.apache.kafka.common.TopicPartition;

/** Sorts partitions for display. */
public final class PartitionOrder {

  /** Sorts by topic, then by partition number. */
  public static final Comparator<TopicPartition> BY_NAME =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private PartitionOrder() {}
}
