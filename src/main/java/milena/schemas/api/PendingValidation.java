package milena.schemas.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.record.BatchValidator.InvalidRecord;
import milena.record.CodecUnavailableException;
import milena.schemas.core.RegistryError;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.validation.BatchCheck;
import milena.schemas.core.validation.BatchVerdict;
import milena.schemas.runtime.SchemaRegistry;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates one batch, and then passes it to the replica or rejects it. An unknown schema counts as
 * invalid only in a fresh image, because the producer may just have registered it at another node.
 */
record PendingValidation(
    SchemaRegistry registry,
    BatchCheck check,
    ValidationFailures failures,
    Append append,
    Consumer<Append> replica) {

  private static final Logger LOG = LoggerFactory.getLogger(PendingValidation.class);

  /** A small compressed batch can hold gigabytes, and a small record can take exponential time. */
  private static final Duration MAX_DURATION = Duration.ofSeconds(5);

  /** Passes the batch on if a cheap check on the calling thread finds it valid. */
  boolean passesAtOnce() {
    boolean passes =
        check.isCheap()
            && run(registry.image(), invalidCount -> invalidCount == 0, () -> {}).invalidCount()
                == 0;
    if (passes) {
      replica.accept(append);
    }
    return passes;
  }

  /** Runs the full check. The caller must be on a validation thread. */
  CompletableFuture<Void> start() {
    SchemaImage known = registry.image();
    return CompletableFuture.completedFuture(known)
        .thenApply(this::runInTime)
        .thenCompose(
            verdict ->
                verdict.mayBeOutdated()
                    ? confirm(verdict, known)
                    : CompletableFuture.completedFuture(verdict))
        .handle(
            (verdict, failure) ->
                failure == null
                    ? rejectionFor(verdict)
                    : Optional.of(rejectionFor(failure.getCause())))
        .thenAccept(
            rejection ->
                rejection
                    .filter(result -> check.config().rejects())
                    .ifPresentOrElse(append::reject, () -> replica.accept(append)));
  }

  private CompletableFuture<BatchVerdict> confirm(BatchVerdict verdict, SchemaImage known) {
    return registry
        .freshImage()
        .thenApplyAsync(
            fresh -> fresh == known ? verdict : runInTime(fresh), registry.validators());
  }

  private BatchVerdict runInTime(SchemaImage image) {
    try {
      return run(image, invalidCount -> true, new CpuDeadline(MAX_DURATION));
    } catch (CpuDeadline.Exceeded e) {
      String reason =
          "Validation takes more than %d s. Simplify the schema, or send smaller batches."
              .formatted(MAX_DURATION.toSeconds());
      return new BatchVerdict(1, List.of(new InvalidRecord(0, reason)), false);
    }
  }

  private BatchVerdict run(SchemaImage image, IntPredicate goesOn, Runnable deadline) {
    return check.run(image, version -> registry.parse(image, version), goesOn, deadline);
  }

  /** Counts the invalid records, and returns the response that names them. */
  private Optional<AppendResult> rejectionFor(BatchVerdict verdict) {
    if (verdict.invalidCount() == 0) {
      return Optional.empty();
    }
    List<InvalidRecord> records = verdict.firstInvalid();
    failures.add(
        check.topic(),
        verdict.invalidCount(),
        records.get(records.size() - 1).message(),
        check.config().rejects());
    String message =
        "Record %d of the batch failed schema validation for topic %s. %s"
            .formatted(records.get(0).index(), check.topic(), records.get(0).message());
    return Optional.of(new AppendResult(Errors.INVALID_RECORD, message, -1, -1, -1, records));
  }

  private AppendResult rejectionFor(Throwable failure) {
    if (failure instanceof RegistryError) {
      // Producers retry this error, and don't look for another leader.
      return AppendResult.rejected(Errors.NOT_ENOUGH_REPLICAS, failure.getMessage(), -1);
    }

    if (failure instanceof CodecUnavailableException) {
      return AppendResult.rejected(Errors.KAFKA_STORAGE_ERROR, failure.getMessage(), -1);
    }
    LOG.error("Schema validation for topic {} failed unexpectedly.", check.topic(), failure);
    return AppendResult.rejected(Errors.UNKNOWN_SERVER_ERROR, null, -1);
  }
}
