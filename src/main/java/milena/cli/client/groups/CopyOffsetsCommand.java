package milena.cli.client.groups;

import java.util.Map;
import milena.cli.client.OffsetQueries;
import milena.lag.OffsetResetPlan;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lets one group continue where another has stopped. */
@Command(
    name = "copy-offsets",
    description = {
      "Copies a group's committed offsets and their metadata to another group, which must have no members.",
      "Without --execute, only shows the new offsets. Without --topic, copies all."
    })
final class CopyOffsetsCommand extends MoveOffsetsCommand {
  @Parameters(index = "0", paramLabel = "FROM_GROUP", description = "The group to copy from.")
  private String source;

  @Parameters(index = "1", paramLabel = "TO_GROUP", description = "The group to change or create.")
  private String group;

  private Map<TopicPartition, OffsetAndMetadata> originals;

  @Override
  String group() {
    return group;
  }

  @Override
  OffsetResetPlan plan() {
    originals = commits(source);
    Map<TopicPartition, Long> offsets = offsetsOf(originals);
    return OffsetResetPlan.plan(
        describe(group),
        committed(group),
        OffsetQueries.ranges(admin(), committedPartitions(source, offsets)),
        new OffsetResetPlan.At(offsets));
  }

  /** Kafka Streams stores its stream time there. */
  @Override
  String metadata(TopicPartition partition) {
    return originals.get(partition).metadata();
  }
}
