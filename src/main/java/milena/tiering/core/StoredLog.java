package milena.tiering.core;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.log.segment.LeaderEpochs;
import milena.tiering.core.SegmentChain.Link;

/**
 * Reconstructs a partition's log from remote storage alone, after all its replicas are lost.
 *
 * @param epochs the history that the links fit
 * @param links ascending, with the bridges of earlier restores
 * @param highestOffset no object names a higher one, not even an object that doesn't count
 * @param highestEpoch likewise; -1 for none
 */
public record StoredLog(
    long logStart, LeaderEpochs epochs, List<Link> links, long highestOffset, int highestEpoch) {

  /** The log of a partition without objects. */
  public static final StoredLog NONE = new StoredLog(0, LeaderEpochs.EMPTY, List.of(), 0, -1);

  /** Reads the leader epochs in a segment's trailer. */
  @FunctionalInterface
  public interface Trailers {
    LeaderEpochs epochsOf(StoredSegment segment) throws IOException;
  }

  /** Offsets whose segments are missing; {@code to} is exclusive. */
  public record Gap(long from, long to) {}

  /** Reads one trailer, and more only where leaders have overlapped. */
  public static StoredLog of(Listing listing, Trailers trailers) throws IOException {
    int emptiedEpoch =
        highest(
            listing.notes().stream()
                .filter(StartNote::isEmptying)
                .mapToInt(StartNote::leaderEpoch));
    List<StoredSegment> segments =
        listing.segments().stream()
            .filter(each -> each.leaderEpoch() > emptiedEpoch && !listing.damaged().contains(each))
            .toList();
    LeaderEpochs history = history(segments, trailers);
    int uploadEpoch = highest(segments.stream().mapToInt(StoredSegment::leaderEpoch));
    // A later leader's note says nothing about the history of these segments.
    List<StartNote> ofHistory =
        listing.notes().stream().filter(note -> note.leaderEpoch() <= uploadEpoch).toList();
    long logStart =
        listing.notes().stream()
            .filter(note -> !note.isEmptying() && !note.isOverruled(ofHistory, history))
            .mapToLong(note -> note.logStartIn(history))
            .max()
            .orElse(segments.stream().mapToLong(StoredSegment::baseOffset).min().orElse(0));
    Map<StoredSegment, Long> reaches = new HashMap<>();
    for (StoredSegment each : segments) {
      OptionalLong reach =
          each.nextOffset() > logStart ? EpochMatch.reach(each, history) : OptionalLong.of(0);
      reaches.put(
          each,
          reach.isPresent()
              ? reach.getAsLong()
              : EpochMatch.reach(each, history, trailers.epochsOf(each)));
    }
    return new StoredLog(
        logStart,
        history,
        new ChainBuilder(segments, reaches::get).from(logStart).links(),
        listing.segments().stream()
            .mapToLong(StoredSegment::nextOffset)
            .reduce(logStart, Math::max),
        highest(
            IntStream.concat(
                listing.segments().stream().mapToInt(StoredSegment::leaderEpoch),
                listing.notes().stream().mapToInt(StartNote::leaderEpoch))));
  }

  private static int highest(IntStream epochs) {
    return epochs.max().orElse(-1);
  }

  /**
   * The epochs of the newest leader's last segment. An earlier leader may have uploaded more, if
   * the newest one was repeating that work: its epochs count if they only continue these.
   */
  private static LeaderEpochs history(List<StoredSegment> segments, Trailers trailers)
      throws IOException {
    Comparator<StoredSegment> byAge =
        Comparator.comparingInt(StoredSegment::leaderEpoch)
            .thenComparingLong(StoredSegment::nextOffset);
    LeaderEpochs history = LeaderEpochs.EMPTY;
    long knownUpTo = 0;
    for (StoredSegment each : segments.stream().sorted(byAge.reversed()).toList()) {
      if (each.nextOffset() > knownUpTo && each.leaderEpoch() >= history.latest()) {
        LeaderEpochs its = trailers.epochsOf(each);
        if (agree(history, its, knownUpTo)) {
          history = its;
          knownUpTo = each.nextOffset();
        }
      }
    }
    return history;
  }

  static boolean agree(LeaderEpochs one, LeaderEpochs other, long below) {
    return Stream.concat(one.starts().stream(), other.starts().stream())
        .map(LeaderEpochs.Start::offset)
        .noneMatch(at -> at < below && EpochMatch.differ(one.epochOf(at), other.epochOf(at)));
  }

  /** Where the last link ends, and a bridge can begin. */
  public long end() {
    return links.isEmpty() ? logStart : links.get(links.size() - 1).to();
  }

  /** The links that are no bridges. */
  public List<Link> withRecords() {
    return links.stream().filter(link -> !link.segment().isBridge()).toList();
  }

  /** The offset after the last record; 0 if there is none. */
  public long recordsEnd() {
    return withRecords().stream().mapToLong(Link::to).max().orElse(0);
  }

  /** The largest timestamp of its records; -1 if there is none. */
  public long newestMs() {
    return withRecords().stream().mapToLong(link -> link.segment().newestMs()).max().orElse(-1);
  }

  /** Whether it has all of these offsets, as far as they lie past its log start. */
  boolean covers(long from, long to) {
    long next = Math.max(from, logStart);
    for (Link link : withRecords()) {
      next = link.from() <= next ? Math.max(next, link.to()) : next;
    }
    return next >= to;
  }

  public List<Gap> gaps() {
    List<Gap> gaps = new ArrayList<>();
    long next = logStart;
    for (Link link : links) {
      if (link.from() > next) {
        gaps.add(new Gap(next, link.from()));
      }
      next = link.to();
    }
    return gaps;
  }
}
