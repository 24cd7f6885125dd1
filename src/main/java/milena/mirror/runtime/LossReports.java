package milena.mirror.runtime;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import milena.broker.controller.MirrorCommands;
import milena.mirror.core.MirrorStatus;
import milena.mirror.runtime.source.MirrorResponses;
import org.apache.kafka.common.TopicPartition;

/**
 * Tells the controller what a source has removed before this broker could copy it, because a
 * leader's own counts end with its leadership. Thread-safe.
 */
final class LossReports {
  private final String source;
  private final MirrorContext context;
  private final Map<TopicPartition, Long> reportedSkips = new ConcurrentHashMap<>();
  private final Map<TopicPartition, Long> reportedGaps = new ConcurrentHashMap<>();

  LossReports(String source, MirrorContext context) {
    this.source = source;
    this.context = context;
  }

  /** Repeats a report with each call until the controller has committed it. */
  void check(Map<TopicPartition, MirrorStatus> led) {
    report(led, MirrorStatus::skippedOffsets, reportedSkips, true);
    report(led, MirrorStatus::lateGaps, reportedGaps, false);
  }

  private void report(
      Map<TopicPartition, MirrorStatus> led,
      ToLongFunction<MirrorStatus> count,
      Map<TopicPartition, Long> reported,
      boolean areSkips) {
    reported.keySet().retainAll(led.keySet());
    Map<TopicPartition, Long> changed = new HashMap<>();
    led.forEach(
        (at, status) -> {
          long now = count.applyAsLong(status);
          if (now == 0) {
            reported.remove(at);
          } else if (now != reported.getOrDefault(at, 0L)) {
            changed.put(at, now);
          }
        });
    if (changed.isEmpty()) {
      return;
    }
    List<String> topics = changed.keySet().stream().map(TopicPartition::topic).distinct().toList();
    context
        .controller()
        .<MirrorCommands.MirrorsChanged>ask(
            MirrorResponses.TIMEOUT_MS,
            replyTo ->
                new MirrorCommands.NoteLosses(
                    source,
                    areSkips ? topics : List.of(),
                    areSkips ? List.of() : topics,
                    List.of(),
                    replyTo))
        .thenAccept(reply -> reported.putAll(reply.outcome().ok() ? changed : Map.of()));
  }
}
