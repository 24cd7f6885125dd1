package milena.cli.client.groups;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.cli.client.Confirmation;
import milena.cli.client.UsageError;
import milena.common.Amounts;
import org.apache.kafka.clients.admin.DeleteConsumerGroupOffsetsResult;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a group's committed offsets in topics that it no longer reads. */
@Command(
    name = "delete-offsets",
    description = "Deletes a group's committed offsets in topics to which no member is subscribed.")
final class DeleteOffsetsCommand extends OffsetsCommand {
  @Parameters(paramLabel = "GROUP", description = "The group id.")
  private String group;

  @Mixin private Confirmation confirmation;

  @Override
  protected void run() {
    if (!namesTopics()) {
      throw new UsageError("Name the topics with --topic, or give --all-topics.");
    }
    List<TopicPartition> partitions = committedPartitions(group, committed(group));
    confirmation.askAtTerminal(
        "This deletes the committed offsets of %s in %s."
            .formatted(group, Amounts.firstOf(partitions)),
        group);
    DeleteConsumerGroupOffsetsResult result =
        admin().deleteConsumerGroupOffsets(group, Set.copyOf(partitions));
    Map<String, KafkaFuture<Void>> responses = new HashMap<>();
    partitions.forEach(each -> responses.put(each.toString(), result.partitionResult(each)));
    reportEach("Deleted the offsets of " + group + " in", "deleted", responses, Set.of());
  }
}
