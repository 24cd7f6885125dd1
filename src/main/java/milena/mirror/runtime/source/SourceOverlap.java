package milena.mirror.runtime.source;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import milena.broker.partition.PartitionHandle;
import milena.broker.reading.RetryingRead;
import milena.mirror.core.FetchedBatches;
import milena.mirror.core.OverlapCheck;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Time;

/** Runs an {@link OverlapCheck} of a replica that this broker leads, outside its fetcher. */
public final class SourceOverlap {
  /** The last records of an idle tiered topic are only in remote storage, on both sides. */
  private static final int DOWNLOAD_WAIT_MS = 5_000;

  final OverlapCheck check;
  private final SourceClient client;
  private final PartitionHandle replica;
  private final Executor blocking;

  /**
   * @param end the offset up to which the source must have records
   */
  public SourceOverlap(SourceClient client, PartitionHandle replica, long end, Executor blocking) {
    this.check = MirrorReads.overlapOf(replica, replica.view(), end);
    this.client = client;
    this.replica = replica;
    this.blocking = blocking;
  }

  /**
   * Compares one response of the source.
   *
   * @param waits whether the source may take the time to download its records
   */
  public CompletableFuture<OverlapCheck.Comparison> compare(
      SourceLeader leader, long from, boolean waits) {
    return fetch(leader, from, waits)
        .thenCompose(fetched -> read(log -> check.compare(fetched, from)));
  }

  /** See {@link OverlapCheck#mayLackTombstones}. It blocks, and is true after the deadline. */
  public boolean mayLackTombstones(SourceLeader leader, long from, long deadlineMs) {
    try {
      return check.mayLackTombstones(
          offset ->
              MirrorResponses.await(
                  fetch(leader, offset, false), deadlineMs - Time.SYSTEM.hiResClockMs()),
          from);
    } catch (IOException | KafkaException unknown) {
      return true;
    }
  }

  private CompletableFuture<FetchedBatches> fetch(SourceLeader leader, long from, boolean waits) {
    FetchRequest.Builder request =
        MirrorReads.request(
            Map.of(replica.view().name(), leader.fetchAt(from, MirrorReads.OVERLAP_BYTES)),
            leader.hasTopicId(),
            waits ? DOWNLOAD_WAIT_MS : 0);
    return client
        .<FetchResponse>send(leader.broker(), request)
        .thenApply(response -> batchesOf(response, from));
  }

  <T> CompletableFuture<T> read(RetryingRead.Attempt<T> attempt) {
    return completedFuture(attempt)
        .thenComposeAsync(
            first -> RetryingRead.start(replica, first, DOWNLOAD_WAIT_MS, blocking), blocking);
  }

  private FetchedBatches batchesOf(FetchResponse response, long from) {
    PartitionData data =
        response.data().responses().stream()
            .flatMap(topic -> topic.partitions().stream())
            .findFirst()
            .orElseThrow(() -> new KafkaException("the source throttles this client; retry"));
    Errors error = Errors.forCode(data.errorCode());
    if (error != Errors.NONE) {
      throw new KafkaException(
          error == Errors.OFFSET_OUT_OF_RANGE ? lacks(from) : MirrorReads.reason(error));
    }
    FetchedBatches fetched = MirrorReads.batchesOf(data);
    if (fetched.lastStableOffset() < check.end()) {
      throw new KafkaException(lacks(fetched.lastStableOffset()));
    }
    return fetched;
  }

  String lacks(long offset) {
    return "the source lacks the record at offset %d; the log here ends at offset %d"
        .formatted(offset, check.end());
  }
}
