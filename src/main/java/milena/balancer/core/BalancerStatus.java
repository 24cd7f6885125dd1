package milena.balancer.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import milena.common.Amounts;
import milena.common.config.BalancerConfig;
import milena.metadata.BalancerState;
import milena.metadata.BalancerStep.Start;
import milena.metadata.ClusterImage;

/**
 * Explains the balancer. It travels as JSON.
 *
 * @param hasRequests whether a drain or a change of a replication factor is not finished
 * @param moves those that are running, and then the first of the planned ones
 * @param running how many reassignments it has started
 * @param planned how many more it will start
 * @param bytesPerSecond the measured rate of all copies; 0 until it is known
 * @param secondsLeft at that rate, while the partitions keep growing; 0 if they grow as fast.
 *     Without a rate, the least time that the throttle allows
 * @param obstacles why a goal is not being reached
 */
public record BalancerStatus(
    boolean enabled,
    boolean paused,
    List<Integer> draining,
    boolean hasRequests,
    List<Move> moves,
    int running,
    int planned,
    long bytesLeft,
    long bytesPerSecond,
    long secondsLeft,
    List<String> obstacles) {
  /** More moves are counted, but not listed. */
  static final int MAX_LISTED = 200;

  public static final BalancerStatus IDLE =
      new BalancerStatus(false, false, List.of(), false, List.of(), 0, 0, 0, 0, 0, List.of());

  /**
   * @param reason the text of its goal
   */
  public record Move(
      String topic,
      int partition,
      List<Integer> from,
      List<Integer> to,
      String reason,
      boolean running,
      long bytesLeft) {}

  /** The running moves, and then the planned ones. */
  static List<Start> moves(ClusterImage image, List<Start> planned) {
    List<Start> all = new ArrayList<>();
    BalancerState.of(image)
        .unfinishedIn(image)
        .moves()
        .forEach(
            (id, move) ->
                all.add(
                    new Start(id, image.partition(id).replicasBefore(), move.to(), move.goal())));
    planned.stream().filter(each -> image.partition(each.id()) != null).forEach(all::add);
    return all;
  }

  static BalancerStatus of(
      ClusterImage image,
      BalancerConfig config,
      ClusterUsage usage,
      CopyRate measured,
      List<Start> planned,
      List<String> obstacles) {
    BalancerState state = BalancerState.of(image).unfinishedIn(image);
    List<Start> all = moves(image, planned);
    Map<Integer, Long> bytesByBroker = new HashMap<>();
    List<Move> listed = new ArrayList<>();
    for (Start each : all) {
      long bytesLeft = 0;
      for (int broker : each.added()) {
        bytesLeft += usage.bytesLeft(each.id(), broker);
        bytesByBroker.merge(broker, usage.bytesLeft(each.id(), broker), Long::sum);
      }
      if (listed.size() < MAX_LISTED) {
        listed.add(
            new Move(
                image.topic(each.id().topicId()).name(),
                each.id().partition(),
                each.from(),
                each.to(),
                each.goal().text(),
                listed.size() < state.moves().size(),
                bytesLeft));
      }
    }
    LongSummaryStatistics bytes =
        bytesByBroker.values().stream().mapToLong(each -> each).summaryStatistics();
    long leastSeconds = Math.max(0, bytes.getMax()) / state.bytesPerSecond(image, config);
    return new BalancerStatus(
        config.isEnabled(),
        state.isPaused(),
        state.draining().stream().sorted().toList(),
        !state.draining().isEmpty() || !state.factors().isEmpty(),
        listed,
        state.moves().size(),
        all.size() - state.moves().size(),
        bytes.getSum(),
        measured.bytesPerSecond(),
        measured.bytesPerSecond() == 0 ? leastSeconds : measured.secondsFor(bytes.getSum()),
        obstacles);
  }

  /** One sentence about the work that is left. */
  public String summary() {
    return running + planned == 0
        ? "Nothing is moving."
        : "Partitions: %s moving, %s planned. Left to copy: %s%s%s."
            .formatted(
                Amounts.count(running),
                Amounts.count(planned),
                Amounts.bytes(bytesLeft),
                bytesPerSecond == 0 ? "" : ", at " + Amounts.bytes(bytesPerSecond) + "/s",
                secondsLeft == 0
                    ? ""
                    : (bytesPerSecond == 0 ? ", in at least " : ", in about ")
                        + Amounts.time(1000 * secondsLeft));
  }
}
