package milena.cli.client.groups;

import static milena.cli.client.Results.await;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.cli.client.CommandFailure;
import milena.cli.client.Json;
import milena.cli.client.ResultTable;
import milena.cli.client.UsageError;
import milena.lag.OffsetResetPlan;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import picocli.CommandLine.Option;

/** Base of the commands that show new offsets for a group, and commit them on request. */
abstract class MoveOffsetsCommand extends OffsetsCommand {
  @Option(
      names = {"--execute", "--yes"},
      description = "Commit the new offsets.")
  private boolean execute;

  @Option(names = "--dry-run", description = "Only show the new offsets (the default).")
  private boolean isDryRun;

  abstract String group();

  abstract OffsetResetPlan plan();

  /** The metadata to commit with a partition's offset. Call it after {@link #plan}. */
  String metadata(TopicPartition partition) {
    return "";
  }

  @Override
  protected final void run() {
    if (execute && isDryRun) {
      throw new UsageError("Give --execute or --dry-run, not both.");
    }
    OffsetResetPlan plan = plan();
    if (execute) {
      commit(plan);
    }
    List<String> warnings = execute ? plan.warnings() : plan.previewWarnings();
    warnings.forEach(this::printWarning);
    ResultTable rows = new ResultTable("topic", "partition", "from", "to", "change");
    for (OffsetResetPlan.Move move : plan.moves()) {
      rows.add(
          move.partition().topic(),
          move.partition().partition(),
          move.from(),
          move.to(),
          move.distance());
    }
    if (json) {
      showJson(
          Json.object()
              .put("group", group())
              .put("executed", execute)
              .putPOJO("partitions", rows)
              .putPOJO("warnings", warnings));
    } else {
      rows.print(out());
      if (!execute) {
        say("Nothing was changed. Add --execute to commit these offsets.");
      }
    }
  }

  private void commit(OffsetResetPlan plan) {
    if (plan.obstacle().isPresent()) {
      throw new CommandFailure(plan.obstacle().get());
    }
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (OffsetResetPlan.Move move : plan.moves()) {
      offsets.put(move.partition(), new OffsetAndMetadata(move.to(), metadata(move.partition())));
    }
    try {
      await(admin().alterConsumerGroupOffsets(group(), offsets).all());
    } catch (UnknownMemberIdException e) {
      throw new CommandFailure(OffsetResetPlan.JOINED);
    }
  }
}
