package milena.broker.reading;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import milena.common.OffsetRange;
import milena.common.TaggedField;
import milena.tiering.core.SegmentChain;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Message;

/**
 * Describes the offsets below a leader's local log start that have no records. They travel in
 * tagged fields, which other clients and brokers ignore: the response to ListOffsets for the latest
 * tiered offset lists the gaps, and a DeleteRecords request that deletes nothing gives one up.
 *
 * @param withoutRecords the number of offsets in gaps and bridges
 * @param gaps the first few
 */
public record RemoteGaps(long withoutRecords, List<OffsetRange> gaps) {
  public static final RemoteGaps NONE = new RemoteGaps(0, List.of());

  private static final int GAPS_MAX = 10;

  public static void describe(
      SegmentChain chain, long logStart, ListOffsetsPartitionResponse into) {
    long bridged =
        chain.links().stream()
            .filter(link -> link.segment().isBridge())
            .mapToLong(link -> link.to() - Math.max(logStart, link.from()))
            .sum();
    long count = bridged + chain.gaps().stream().mapToLong(OffsetRange::count).sum();
    if (count > 0) {
      LongStream bounds =
          chain.gaps().stream()
              .limit(GAPS_MAX)
              .flatMapToLong(gap -> LongStream.of(gap.from(), gap.to()));
      TaggedField.REMOTE_GAPS.putLongs(
          into, LongStream.concat(LongStream.of(count), bounds).toArray());
    }
  }

  public static RemoteGaps in(ListOffsetsPartitionResponse response) {
    long[] numbers = TaggedField.REMOTE_GAPS.getLongs(response);
    List<OffsetRange> gaps = new ArrayList<>();
    for (int i = 1; i + 1 < numbers.length; i += 2) {
      gaps.add(new OffsetRange(numbers[i], numbers[i + 1]));
    }
    return numbers.length == 0 ? NONE : new RemoteGaps(numbers[0], gaps);
  }

  /** The request to give up a gap. A broker that ignores the tag deletes nothing. */
  public static DeleteRecordsPartition skip(int partition, OffsetRange gap) {
    DeleteRecordsPartition request =
        new DeleteRecordsPartition().setPartitionIndex(partition).setOffset(0);
    return TaggedField.SKIP_GAP.putLongs(request, gap.from(), gap.to());
  }

  public static void confirmSkip(OffsetRange gap, DeleteRecordsPartitionResult into) {
    TaggedField.SKIP_GAP.putLongs(into, gap.from(), gap.to());
  }

  /** The gap that a partition of a DeleteRecords request or response is about. */
  public static Optional<OffsetRange> skipped(Message partition) {
    long[] numbers = TaggedField.SKIP_GAP.getLongs(partition);
    return numbers.length == 2
        ? Optional.of(new OffsetRange(numbers[0], numbers[1]))
        : Optional.empty();
  }
}
