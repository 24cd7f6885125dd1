package milena.broker.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import milena.broker.raft.QuorumState;
import milena.broker.raft.QuorumState.Progress;

/**
 * Tracks how far the observers have read the metadata log, from their heartbeats to the controller.
 * As in Kafka, an observer is dropped after five minutes of silence.
 */
final class QuorumObservers {
  private static final long FORGET_MS = 300_000;

  private final Map<Integer, Heard> heard = new HashMap<>();

  /**
   * A node's last heartbeat.
   *
   * @param lastSequence the last event that was committed then
   * @param caughtUpMs when the node is known to have had everything, -1 for never
   */
  private record Heard(long applied, long lastSequence, long atMs, long caughtUpMs) {}

  /**
   * Records a heartbeat.
   *
   * @param applied the last event that the node has
   * @param lastSequence the last event that is committed by now
   */
  void heard(int nodeId, long applied, long lastSequence, long nowMs) {
    Heard before = heard.get(nodeId);
    long caughtUpMs = before == null ? -1 : before.caughtUpMs();
    if (before != null && applied >= before.lastSequence()) {
      caughtUpMs = before.atMs();
    }
    if (applied >= lastSequence) {
      caughtUpMs = nowMs;
    }
    heard.put(nodeId, new Heard(applied, lastSequence, nowMs, caughtUpMs));
  }

  /**
   * Adds the observers to the state of the voters.
   *
   * @param entryOf finds the log entry of an event
   */
  QuorumState addTo(QuorumState voters, LongUnaryOperator entryOf, long nowMs) {
    heard.values().removeIf(each -> nowMs - each.atMs() > FORGET_MS);
    Set<Integer> voting = new HashSet<>();
    voters.progress().forEach(voter -> voting.add(voter.nodeId()));
    List<Progress> observers = new ArrayList<>();
    heard.forEach(
        (id, each) -> {
          if (!voting.contains(id)) {
            observers.add(
                new Progress(
                    id,
                    entryOf.applyAsLong(each.applied()),
                    nowMs - each.atMs(),
                    each.caughtUpMs() < 0 ? -1 : nowMs - each.caughtUpMs()));
          }
        });
    return voters.with(observers);
  }
}
