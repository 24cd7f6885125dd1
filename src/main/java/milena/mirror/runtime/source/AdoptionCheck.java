package milena.mirror.runtime.source;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.mirror.core.OverlapCheck;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Decides whether an existing partition may become a mirror. Unlike the leader's routine {@link
 * OverlapCheck}, this check needs proof: the source must have the partition's last records.
 */
public final class AdoptionCheck {
  private final TopicPartition name;
  private final SourceOverlap overlap;
  private final OverlapCheck check;

  private AdoptionCheck(TopicPartition name, SourceOverlap overlap) {
    this.name = name;
    this.overlap = overlap;
    this.check = overlap.check;
  }

  /**
   * Checks a replica that this broker leads, and returns the objection if there is one.
   *
   * @param needsRecords whether an emptied log is rejected, because its offsets may not be the
   *     source's
   */
  public static CompletableFuture<Optional<String>> run(
      SourceClient client,
      PartitionHandle replica,
      long sourceStart,
      boolean needsRecords,
      Executor blocking) {
    PartitionView view = replica.view();
    long stable = view.lastStableOffset();
    if (stable < view.log().logEndOffset()) {
      return objection("a transaction is open or a write is in progress at offset " + stable);
    }
    AdoptionCheck adoption =
        new AdoptionCheck(view.name(), new SourceOverlap(client, replica, stable, blocking));
    return client
        .metadata(List.of(view.name().topic()))
        .thenCompose(metadata -> adoption.start(metadata, sourceStart, needsRecords))
        .exceptionally(failure -> Optional.of(SourceClient.reason(failure)));
  }

  private CompletableFuture<Optional<String>> start(
      MetadataResponse metadata, long sourceStart, boolean needsRecords) {
    SourceLeader leader = SourceLeader.allIn(metadata).get(name);
    if (leader == null) {
      return objection(SourceLeader.whyMissing(metadata, name.topic()));
    }
    if (check.end() == 0) {
      return completedFuture(Optional.empty());
    }
    // The source may have deleted a part of the last batch.
    long lowest = Math.min(sourceStart, check.end() - 1);
    return overlap
        .read(log -> check.lastRecords())
        .thenCompose(
            last ->
                last.isEmpty() && needsRecords
                    ? objection(
                        "it has had records since its promotion, and none is left to compare")
                    : fetch(
                        leader,
                        last.isPresent() ? Math.max(last.getAsLong(), lowest) : check.logStart(),
                        last.isPresent(),
                        false));
  }

  private CompletableFuture<Optional<String>> fetch(
      SourceLeader leader, long from, boolean needsMatch, boolean waits) {
    return overlap
        .compare(leader, from, waits)
        .thenCompose(
            result -> {
              boolean lacksMatch = needsMatch && !result.hasMatch();
              if (result.diverges()) {
                return objection("the source has a different record at offset " + result.offset());
              }
              if (result.offset() == check.end()) {
                return lacksMatch
                    ? objection(overlap.lacks(from))
                    : completedFuture(Optional.empty());
              }
              // The source has more records, so a fetch waits only while it downloads them.
              return result.offset() > from || !waits
                  ? fetch(leader, result.offset(), lacksMatch, true)
                  : objection("the source sent no records at offset " + from + "; retry");
            });
  }

  private static CompletableFuture<Optional<String>> objection(String text) {
    return completedFuture(Optional.of(text));
  }
}
