package milena.kafka.api.data;

import java.util.List;
import java.util.Optional;
import milena.common.OffsetAndEpoch;
import milena.log.ClosedSegment;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.TieredHistory;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.LogCipher;
import milena.record.AbortedTransaction;
import milena.record.VerificationGuard;

/** A log that has a length and a size, and nothing to read. */
public record TestLogView(long logEndOffset, long sizeInBytes) implements LogView {
  @Override
  public long damagedFrom() {
    return -1;
  }

  @Override
  public long logStartOffset() {
    return 0;
  }

  @Override
  public long localStartOffset() {
    return 0;
  }

  @Override
  public List<ClosedSegment> closedSegments() {
    return List.of();
  }

  @Override
  public TieredHistory historyUpTo(long offset) {
    throw new UnsupportedOperationException();
  }

  @Override
  public LeaderEpochs epochs() {
    return LeaderEpochs.EMPTY;
  }

  @Override
  public int segmentCount() {
    return 1;
  }

  @Override
  public LogSlice read(long from, long upTo, int maxBytes, boolean atLeastOneBatch) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isRecent(long offset, long nowMs) {
    return true;
  }

  @Override
  public List<AbortedTransaction> abortedTransactions(long from, long upTo) {
    return List.of();
  }

  @Override
  public Optional<TimestampAndOffset> offsetForTimestamp(long timestampMs) {
    return Optional.empty();
  }

  @Override
  public Optional<TimestampAndOffset> firstFrom(long offset) {
    return Optional.empty();
  }

  @Override
  public Optional<TimestampAndOffset> offsetOfMaxTimestamp() {
    return Optional.empty();
  }

  @Override
  public Optional<TimestampAndOffset> search(LogSlice stored, long from, long timestampMs) {
    throw new UnsupportedOperationException();
  }

  @Override
  public LogCipher cipher() {
    throw new UnsupportedOperationException();
  }

  @Override
  public OffsetAndEpoch endOffsetForEpoch(int leaderEpoch) {
    return new OffsetAndEpoch(-1, -1);
  }

  @Override
  public int epochOfOffset(long offset) {
    return -1;
  }

  @Override
  public VerificationGuard guard(long producerId, short epoch, int baseSequence, boolean ownEpoch) {
    return null;
  }

  @Override
  public boolean isFenced(long producerId, short epoch) {
    return false;
  }

  @Override
  public List<ProducerStateView> activeProducers() {
    return List.of();
  }
}
