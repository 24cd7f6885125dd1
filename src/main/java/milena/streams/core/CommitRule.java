package milena.streams.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Decides what a processed record may commit, for committers, transactions and auto-commit alike.
 * An offset belongs to a topic id, an assignment of its partition, and a run: the records that a
 * source emits until a truncation, reset or seek moves it back.
 *
 * <ul>
 *   <li>An offset of another assignment commits nothing, since the partition was read again.
 *   <li>Nor does an offset of a deleted topic. The coordinator checks the topic id too.
 *   <li>An offset of an earlier run commits no further than where the later runs started.
 * </ul>
 *
 * @param reading number of the assignment
 * @param topicId ZERO_UUID while it is unknown
 * @param starts where the latest runs in this topic started; the last is the present run
 */
public record CommitRule(
    long reading, Uuid topicId, boolean isDeleted, int run, List<Start> starts) {
  /** Offsets of even earlier runs commit nothing. */
  private static final int STARTS_MAX = 64;

  /** A run's first offset, and the leader epoch of the record before it, or -1. */
  public record Start(long offset, int leaderEpoch) {}

  public static CommitRule of(long reading) {
    return new CommitRule(reading, Uuid.ZERO_UUID, false, 0, List.of());
  }

  /** The position to commit in place of this one, if any. */
  public Optional<Position> apply(Position position) {
    int laterRuns = run - position.run();
    if (position.reading() != reading || isDeleted || laterRuns > starts.size()) {
      return Optional.empty();
    }
    Position valid = position;
    for (Start start : starts.subList(starts.size() - laterRuns, starts.size())) {
      if (start.offset < valid.offset()) {
        valid =
            new Position(
                valid.partition(),
                reading,
                valid.run(),
                start.offset,
                start.leaderEpoch,
                valid.metadata());
      }
    }
    return Optional.of(valid);
  }

  /** Starts the next run. */
  public CommitRule movedTo(long offset, int leaderEpoch) {
    List<Start> all = new ArrayList<>(starts);
    all.add(new Start(offset, leaderEpoch));
    List<Start> latest = all.subList(Math.max(0, all.size() - STARTS_MAX), all.size());
    return new CommitRule(reading, topicId, isDeleted, run + 1, List.copyOf(latest));
  }

  /** Whether the topic with this id has taken the name of the one that was read. */
  public boolean isReplacedBy(Uuid id) {
    return !topicId.equals(Uuid.ZERO_UUID) && !topicId.equals(id);
  }

  /** The source reads the topic with this id from now on. */
  public CommitRule inTopic(Uuid id) {
    return isReplacedBy(id)
        ? new CommitRule(reading, id, false, run + 1, List.of())
        : new CommitRule(reading, id, isDeleted, run, starts);
  }

  /** A deleted topic can return with its id. */
  public CommitRule withDeleted(boolean deleted) {
    return deleted == isDeleted ? this : new CommitRule(reading, topicId, deleted, run, starts);
  }
}
