package milena.mirror.runtime.source;

import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import milena.mirror.core.MirrorReport.Partition;
import milena.mirror.core.MirrorReport.State;
import milena.record.AbortedTransaction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;

/** Looks at the source's records. It blocks. */
public final class SourceRecords {
  private SourceRecords() {}

  /**
   * Omits the promoted partitions that lack only markers and aborted records. The first real loss
   * settles the verdict, so the later partitions are not read.
   */
  public static List<Partition> withoutLateMarkers(SourceClient client, List<Partition> all) {
    List<Partition> kept = new ArrayList<>();
    boolean hasLoss = false;
    for (Partition each : all) {
      boolean isShort =
          each.state() == State.PROMOTED && each.missing() > 0 && each.reason().isEmpty();
      hasLoss =
          hasLoss || isShort && mayExist(client, each.name(), each.copiedEnd(), each.sourceEnd());
      if (hasLoss || !isShort) {
        kept.add(each);
      }
    }
    return kept;
  }

  /**
   * False only if one fetch shows nothing but aborted records and markers in this range of offsets.
   */
  public static boolean mayExist(SourceClient client, TopicPartition at, long from, long until) {
    SourceLeader leader = SourceLeader.allIn(await(client.metadata(List.of(at.topic())))).get(at);
    if (leader == null) {
      return true;
    }
    FetchResponse response =
        await(
            client.send(
                leader.broker(),
                MirrorReads.request(
                    Map.of(at, leader.fetchAt(from, MirrorReads.OVERLAP_BYTES)),
                    leader.hasTopicId(),
                    0)));
    long next = from;
    for (PartitionData data :
        response.data().responses().stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(each -> each.errorCode() == Errors.NONE.code())
            .toList()) {
      List<AbortedTransaction> aborted = new ArrayList<>(MirrorReads.batchesOf(data).aborted());
      for (var batch : FetchResponse.recordsOrFail(data).batches()) {
        Predicate<AbortedTransaction> includesBatch =
            each ->
                each.producerId() == batch.producerId() && each.firstOffset() <= batch.baseOffset();
        if (batch.isControlBatch()) {
          aborted.removeIf(includesBatch);
        } else if (aborted.stream().noneMatch(includesBatch)) {
          return batch.baseOffset() < until;
        }
        next = batch.nextOffset();
      }
    }
    return next < until;
  }
}
