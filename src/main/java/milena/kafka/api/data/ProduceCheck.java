package milena.kafka.api.data;

import java.util.function.Consumer;
import milena.broker.partition.PartitionReplica.Append;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.TopicPartition;

/**
 * Lets a feature reject produced batches before their replica gets them. Event loops call it, so no
 * method may block.
 */
public interface ProduceCheck {
  ProduceCheck NONE =
      new ProduceCheck() {
        @Override
        public boolean applies(ClusterImage image, String topic) {
          return false;
        }

        @Override
        public Consumer<Append> before(
            Consumer<Append> replica,
            RequestContext context,
            ClusterImage image,
            TopicPartition partition) {
          return replica;
        }
      };

  /**
   * Returns whether a topic's batches must pass {@link #before}. Every Produce request calls it.
   */
  boolean applies(ClusterImage image, String topic);

  /**
   * Returns a destination that passes valid batches on to the replica, and rejects the others. It
   * must keep the order of a sender's batches in each partition.
   */
  Consumer<Append> before(
      Consumer<Append> replica,
      RequestContext context,
      ClusterImage image,
      TopicPartition partition);
}
