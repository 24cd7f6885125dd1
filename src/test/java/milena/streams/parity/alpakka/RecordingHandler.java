package milena.streams.parity.alpakka;

import akka.kafka.AutoSubscription;
import akka.kafka.RestrictedConsumer;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.PartitionAssignmentHandler;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;

/** Records the calls that concern at least one partition, as in "revoke [0, 1]". */
class RecordingHandler implements PartitionAssignmentHandler {
  final List<String> calls = new CopyOnWriteArrayList<>();

  final AutoSubscription subscribe(String topic) {
    return Subscriptions.topics(topic).withPartitionAssignmentHandler(this);
  }

  @Override
  public void onAssign(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
    add("assign", partitions);
  }

  @Override
  public void onRevoke(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
    add("revoke", partitions);
  }

  @Override
  public void onLost(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
    add("lost", partitions);
  }

  @Override
  public void onStop(Set<TopicPartition> partitions, RestrictedConsumer consumer) {
    add("stop", partitions);
  }

  private void add(String call, Set<TopicPartition> partitions) {
    if (!partitions.isEmpty()) {
      calls.add(call + " " + partitions.stream().map(TopicPartition::partition).sorted().toList());
    }
  }
}
