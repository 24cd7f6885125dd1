package milena.streams;

import akka.actor.NoSerializationVerificationNeeded;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import scala.jdk.javaapi.CollectionConverters;

/** Notifies the actor of {@link AutoSubscription#withRebalanceListener} of a rebalance. */
public sealed interface ConsumerRebalanceEvent extends NoSerializationVerificationNeeded
    permits TopicPartitionsAssigned, TopicPartitionsRevoked {

  /** The subscription of the source that was rebalanced. */
  Subscription sub();

  /** The partitions as a Scala set, as in Alpakka Kafka. */
  scala.collection.immutable.Set<TopicPartition> topicPartitions();

  /** The partitions as a Java set. */
  default Set<TopicPartition> getTopicPartitions() {
    return CollectionConverters.asJava(topicPartitions());
  }
}
