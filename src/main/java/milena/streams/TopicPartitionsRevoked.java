package milena.streams;

import org.apache.kafka.common.TopicPartition;
import scala.collection.immutable.Set;

/** The source has given up or lost these partitions. */
public record TopicPartitionsRevoked(Subscription sub, Set<TopicPartition> topicPartitions)
    implements ConsumerRebalanceEvent {}
