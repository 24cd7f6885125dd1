package milena.kafka.api.data;

import java.io.IOException;
import java.util.Optional;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.log.LogView.TimestampAndOffset;
import milena.log.segment.OffsetOutOfLogException;
import milena.record.OversizedRecordException;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * One partition of a ListOffsets request.
 *
 * @param timestamp a time, or one of Kafka's special values
 * @param end the end of the records that the client may read
 * @param endError the error for an offset at or beyond the end, or NONE
 * @param hasEpoch whether the response has a field for the leader epoch
 */
record OffsetLookup(
    PartitionHandle handle,
    PartitionView view,
    ReadErrors readErrors,
    long timestamp,
    long end,
    Errors endError,
    boolean hasEpoch,
    ListOffsetsPartitionResponse answer) {
  private static final long NONE = -1;

  /** Answers from the view; false if {@link #run} has to read the log. */
  boolean fromView() {
    if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
      if (endError == Errors.NONE) {
        answer(NONE, end, view.leaderEpoch());
      } else {
        answer.setErrorCode(endError.code());
      }
    } else if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP
        || timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
      long start = view.log().logStartOffset();
      answer(NONE, start, view.log().epochOfOffset(start));
    } else if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP
        || timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP) {
      // There is no tiered storage.
      answer(NONE, NONE, -1);
    } else {
      return false;
    }
    return true;
  }

  /** Answers from the log's files; blocks. */
  void run() {
    try {
      Optional<TimestampAndOffset> found =
          timestamp == ListOffsetsRequest.MAX_TIMESTAMP
              ? view.log().offsetOfMaxTimestamp()
              : view.log().offsetForTimestamp(timestamp);
      found
          .filter(place -> place.offset() < end)
          .ifPresentOrElse(
              place -> answer(place.timestampMs(), place.offset(), place.leaderEpoch()),
              () -> answer.setErrorCode(endError.code()));
    } catch (OffsetOutOfLogException e) {
      // The segment was deleted during the lookup. The client retries this error.
      answer.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
    } catch (OversizedRecordException e) {
      answer.setErrorCode(Errors.INVALID_RECORD.code());
    } catch (IOException e) {
      answer.setErrorCode(readErrors.of(handle, view, e).code());
    }
  }

  private void answer(long timestampMs, long offset, int leaderEpoch) {
    answer.setTimestamp(timestampMs).setOffset(offset);
    if (hasEpoch) {
      answer.setLeaderEpoch(leaderEpoch);
    }
  }
}
