package milena.mirror.runtime.source;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.broker.reading.RetryingRead;
import milena.mirror.core.FetchedBatches;
import milena.mirror.core.OverlapCheck;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Decides whether an existing partition may become a mirror. Unlike the leader's routine {@link
 * OverlapCheck}, this check needs proof: the source must have the partition's last records.
 */
public final class AdoptionCheck {
  /** The last records of an idle tiered topic are only in remote storage, on both sides. */
  private static final int DOWNLOAD_WAIT_MS = 5_000;

  private final SourceClient client;
  private final PartitionHandle replica;
  private final Executor blocking;
  private final TopicPartition name;
  private final OverlapCheck check;

  private AdoptionCheck(
      SourceClient client, Executor blocking, PartitionHandle replica, OverlapCheck check) {
    this.client = client;
    this.blocking = blocking;
    this.replica = replica;
    this.name = replica.view().name();
    this.check = check;
  }

  /** Checks a replica that this broker leads, and returns the objection if there is one. */
  public static CompletableFuture<Optional<String>> run(
      SourceClient client, PartitionHandle replica, Executor blocking) {
    PartitionView view = replica.view();
    long stable = view.lastStableOffset();
    if (stable < view.log().logEndOffset()) {
      return objection("a transaction is open or a write is in progress at offset " + stable);
    }
    AdoptionCheck adoption =
        new AdoptionCheck(client, blocking, replica, MirrorReads.overlapOf(replica, view));
    return client
        .metadata(List.of(view.name().topic()))
        .thenCompose(adoption::start)
        .exceptionally(failure -> Optional.of(SourceClient.reason(failure)));
  }

  private CompletableFuture<Optional<String>> start(MetadataResponse metadata) {
    SourceLeader leader = SourceLeader.allIn(metadata).get(name);
    if (leader == null) {
      return objection(SourceLeader.whyMissing(metadata, name.topic()));
    }
    if (check.end() == 0) {
      return completedFuture(Optional.empty());
    }
    return read(log -> check.lastRecords())
        .thenCompose(last -> fetch(leader, last.orElse(check.logStart()), last.isPresent(), 0));
  }

  private <T> CompletableFuture<T> read(RetryingRead.Attempt<T> attempt) {
    return completedFuture(attempt)
        .thenComposeAsync(
            first -> RetryingRead.start(replica, first, DOWNLOAD_WAIT_MS, blocking), blocking);
  }

  private CompletableFuture<Optional<String>> fetch(
      SourceLeader leader, long from, boolean needsMatch, int waitMs) {
    FetchRequest.Builder request =
        MirrorReads.request(
            Map.of(name, leader.fetchAt(from, MirrorReads.OVERLAP_BYTES)),
            leader.hasTopicId(),
            waitMs);
    return client
        .<FetchResponse>send(leader.broker(), request)
        .thenApply(response -> batchesOf(response, from))
        .thenCompose(fetched -> read(log -> check.compare(fetched, from)))
        .thenCompose(
            result -> {
              boolean lacksMatch = needsMatch && !result.hasMatch();
              if (result.diverges()) {
                return objection("the source has a different record at offset " + result.offset());
              }
              if (result.offset() == check.end()) {
                return lacksMatch ? objection(lacks(from)) : completedFuture(Optional.empty());
              }
              // The source has more records, so a fetch waits only while it downloads them.
              return result.offset() > from || waitMs == 0
                  ? fetch(leader, result.offset(), lacksMatch, DOWNLOAD_WAIT_MS)
                  : objection("the source sent no records at offset " + from + "; retry");
            });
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

  private String lacks(long offset) {
    return "the source lacks the record at offset %d; the log here ends at offset %d"
        .formatted(offset, check.end());
  }

  private static CompletableFuture<Optional<String>> objection(String text) {
    return completedFuture(Optional.of(text));
  }
}
