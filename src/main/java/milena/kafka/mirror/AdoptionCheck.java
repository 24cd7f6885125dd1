package milena.kafka.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.mirror.FetchedBatches;
import milena.mirror.OverlapCheck;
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
  private final SourceClient client;
  private final Executor blocking;
  private final TopicPartition name;
  private final OverlapCheck check;

  private AdoptionCheck(
      SourceClient client, Executor blocking, TopicPartition name, OverlapCheck check) {
    this.client = client;
    this.blocking = blocking;
    this.name = name;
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
        new AdoptionCheck(client, blocking, view.name(), MirrorReads.overlapOf(replica, view));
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
    return MirrorReads.onThread(blocking, check::lastRecords)
        .thenCompose(last -> fetch(leader, last.orElse(check.logStart()), last.isPresent()));
  }

  private CompletableFuture<Optional<String>> fetch(
      SourceLeader leader, long from, boolean needsMatch) {
    FetchRequest.Builder request =
        MirrorReads.request(
            Map.of(name, leader.fetchAt(from, MirrorReads.OVERLAP_BYTES)), leader.hasTopicId(), 0);
    return client
        .<FetchResponse>send(leader.broker(), request)
        .thenApply(response -> batchesOf(response, from))
        .thenCompose(fetched -> MirrorReads.onThread(blocking, () -> check.compare(fetched, from)))
        .thenCompose(
            result -> {
              boolean lacksMatch = needsMatch && !result.hasMatch();
              if (result.diverges()) {
                return objection("the source has a different record at offset " + result.offset());
              }
              if (result.offset() == check.end()) {
                return lacksMatch ? objection(lacks(from)) : completedFuture(Optional.empty());
              }
              return result.offset() > from
                  ? fetch(leader, result.offset(), lacksMatch)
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
