package milena.cli.client.admin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import milena.kafka.lag.TieredOffsets;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/** Asks the leaders of a tiered topic where its records lie. */
final class TieredParts {
  /** A description must not wait long for a leader that is in trouble. */
  private static final int TIMEOUT_MS = 3_000;

  private TieredParts() {}

  /** By partition; those whose leaders don't tell are missing. */
  static Map<Integer, TieredOffsets> of(Admin admin, TopicDescription topic) {
    List<TopicPartition> led =
        topic.partitions().stream()
            .filter(each -> each.leader() != null && !each.leader().isEmpty())
            .map(each -> new TopicPartition(topic.name(), each.partition()))
            .toList();
    ListOffsetsResult starts = ask(admin, led, OffsetSpec.earliest());
    ListOffsetsResult localStarts = ask(admin, led, OffsetSpec.earliestLocal());
    ListOffsetsResult stored = ask(admin, led, OffsetSpec.latestTiered());
    ListOffsetsResult ends = ask(admin, led, OffsetSpec.latest());
    Map<Integer, TieredOffsets> parts = new HashMap<>();
    for (TopicPartition each : led) {
      Long start = offset(starts, each);
      Long localStart = offset(localStarts, each);
      Long lastStored = offset(stored, each);
      Long end = offset(ends, each);
      if (start != null && localStart != null && lastStored != null && end != null) {
        parts.put(each.partition(), new TieredOffsets(start, localStart, lastStored, end));
      }
    }
    return parts;
  }

  private static ListOffsetsResult ask(Admin admin, List<TopicPartition> led, OffsetSpec which) {
    return admin.listOffsets(
        led.stream().collect(Collectors.toMap(each -> each, each -> which)),
        new ListOffsetsOptions().timeoutMs(TIMEOUT_MS));
  }

  /** Null after an error. */
  private static Long offset(ListOffsetsResult result, TopicPartition partition) {
    return result
        .partitionResult(partition)
        .toCompletionStage()
        .handle((found, failure) -> failure == null ? Long.valueOf(found.offset()) : null)
        .toCompletableFuture()
        .join();
  }
}
