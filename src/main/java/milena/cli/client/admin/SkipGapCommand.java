package milena.cli.client.admin;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.broker.reading.RemoteGaps;
import milena.cli.client.ClientCommand;
import milena.cli.client.CommandFailure;
import milena.cli.client.Confirmation;
import milena.cli.client.Destructive;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.Topics;
import milena.cli.client.UsageError;
import milena.common.OffsetRange;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lets consumers skip offsets that remote storage has lost. */
@Command(
    name = "skip-gap",
    description = "Skips records that remote storage has lost, so that consumers can continue.")
@Destructive
final class SkipGapCommand extends ClientCommand {
  private static final Pattern RANGE = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

  @Parameters(paramLabel = "TOPIC", description = "The tiered topic.")
  private String topic;

  @Option(names = "--partition", required = true, paramLabel = "N", description = "The partition.")
  private int partition;

  @Option(
      names = "--offsets",
      required = true,
      paramLabel = "FIRST-LAST",
      description = "The whole gap, as 'topics describe' and 'cluster health' show it.")
  private String offsets;

  @Mixin private Confirmation confirmation;

  @Override
  protected void run() {
    Matcher range = RANGE.matcher(offsets);
    if (!range.matches()) {
      throw new UsageError("--offsets takes the first and the last offset, such as 100-199.");
    }
    OffsetRange gap =
        new OffsetRange(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)) + 1);
    Node leader = Topics.leaders(admin(), List.of(topic)).get(new TopicPartition(topic, partition));
    if (leader == null) {
      throw new CommandFailure(topic + " has no partition " + partition + " with a leader.");
    }
    String what = "offsets %s of %s-%d".formatted(gap, topic, partition);
    confirmation.askAtTerminal("Consumers will skip " + what + ".", topic);
    DeleteRecordsPartitionResult result = send(leader, gap);
    Errors error = Errors.forCode(result.errorCode());
    if (error == Errors.NONE && RemoteGaps.skipped(result).isPresent()) {
      tell("Consumers now skip " + what + ".", Map.of("skipped", gap.count()));
    } else {
      throw new CommandFailure("Could not skip " + what + ". " + explain(error, gap));
    }
  }

  private DeleteRecordsPartitionResult send(Node leader, OffsetRange gap) {
    try (DirectBrokerClient brokers = new DirectBrokerClient(cluster.properties())) {
      DeleteRecordsTopic wanted =
          new DeleteRecordsTopic()
              .setName(topic)
              .setPartitions(List.of(RemoteGaps.skip(partition, gap)));
      DeleteRecordsRequestData request =
          new DeleteRecordsRequestData()
              .setTimeoutMs(brokers.timeoutMs())
              .setTopics(List.of(wanted));
      var response =
          brokers.ask(leader, new DeleteRecordsRequest.Builder(request), brokers.timeoutMs());
      return ((DeleteRecordsResponseData) response.data())
          .topics()
          .find(topic)
          .partitions()
          .find(partition);
    }
  }

  private static String explain(Errors error, OffsetRange gap) {
    return switch (error) {
      case NONE -> "The partition's leader doesn't support this command.";
      case OFFSET_OUT_OF_RANGE -> "They are not a gap; 'milena topics describe' lists the gaps.";
      case KAFKA_STORAGE_ERROR -> "The leader can't write to remote storage.";
      case POLICY_VIOLATION ->
          "A remote storage plugin can't skip a gap. Wait until it expires, or delete all records"
              + " before offset %d with kafka-delete-records.sh.".formatted(gap.to());
      default -> error.message();
    };
  }
}
