package milena.streams.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Queues offsets to be committed. One commit runs at a time and later offsets wait for the next, so
 * that an older commit can't overwrite a newer one. Only the latest offset of each partition is
 * committed.
 *
 * @param <A> callback of a commit request
 */
public final class PendingCommits<A> {
  private Map<TopicPartition, Position> gathering = new HashMap<>();
  private List<A> gatheringFor = new ArrayList<>();
  private Map<TopicPartition, Position> underWay;
  private List<A> underWayFor = List.of();

  /** Adds offsets to the next commit. */
  public void add(Iterable<Position> positions, A waiting) {
    positions.forEach(this::gather);
    gatheringFor.add(waiting);
  }

  private void gather(Position position) {
    gathering.merge(position.partition(), position, Position::later);
  }

  /** Whether a commit can start now. */
  public boolean isReady() {
    return underWay == null && !gatheringFor.isEmpty();
  }

  /** Whether no offsets wait. */
  public boolean isEmpty() {
    return underWay == null && gatheringFor.isEmpty();
  }

  /**
   * Starts the next commit.
   *
   * @return the latest offset of each partition
   */
  public Map<TopicPartition, Position> begin() {
    underWay = gathering;
    underWayFor = gatheringFor;
    gathering = new HashMap<>();
    gatheringFor = new ArrayList<>();
    return underWay;
  }

  /** Ends the present commit, successfully or not, and returns its requests. */
  public List<A> end() {
    List<A> done = underWayFor;
    underWay = null;
    underWayFor = List.of();
    return done;
  }

  /** Adds the present commit's offsets to the next one, for a retry. */
  public void retry() {
    underWay.values().forEach(this::gather);
    gatheringFor.addAll(0, end());
  }
}
