package milena.kafka.transaction;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toUnmodifiableSet;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionRequest.AfterMarkers;
import milena.transaction.message.TransactionRequest.VerifyPartitions;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Verified;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Adds partitions to the transactions that this node coordinates, and returns an error code for
 * each partition.
 */
public record TransactionPartitions(ImageSource images, TransactionClient transactions) {

  /** Adds all partitions or none. Waits while the last transaction is being completed. */
  public CompletionStage<Map<TopicPartition, Errors>> add(String id, AddPartitions request) {
    return ask(id, request.partitions(), new AfterMarkers(withTopicIds(request)));
  }

  /** Like {@link #add}, but never waits, since other producers wait for the same response. */
  public CompletionStage<Map<TopicPartition, Errors>> addNow(String id, AddPartitions request) {
    return ask(id, request.partitions(), withTopicIds(request));
  }

  private AddPartitions withTopicIds(AddPartitions request) {
    ClusterImage image = images.current();
    Set<Uuid> ids = new HashSet<>();
    for (TopicPartition each : request.partitions()) {
      TopicImage topic = image.topic(each.topic());
      if (topic != null) {
        ids.add(topic.id());
      }
    }
    return new AddPartitions(
        request.producer(), request.partitions(), request.transactionVersion(), ids);
  }

  /** Completes with TRANSACTION_ABORTABLE for each partition that isn't in the transaction. */
  public CompletionStage<Map<TopicPartition, Errors>> verify(String id, VerifyPartitions request) {
    return ask(id, request.partitions(), request);
  }

  private CompletionStage<Map<TopicPartition, Errors>> ask(
      String id, Set<TopicPartition> partitions, TransactionRequest request) {
    Set<TopicPartition> unknown = unknown(partitions);
    return unknown.isEmpty()
        ? transactions
            .ask(id, request)
            .thenApply(response -> errors(partitions, each -> errorOf(each, response)))
        : CompletableFuture.completedFuture(notAttempted(partitions, unknown));
  }

  private static Errors errorOf(TopicPartition partition, TransactionResponse response) {
    return response instanceof Verified verified && verified.missing().contains(partition)
        ? Errors.TRANSACTION_ABORTABLE
        : response.error();
  }

  private Set<TopicPartition> unknown(Set<TopicPartition> partitions) {
    ClusterImage image = images.current();
    return partitions.stream()
        .filter(each -> image.partitionId(each.topic(), each.partition()) == null)
        .collect(toUnmodifiableSet());
  }

  private static Map<TopicPartition, Errors> notAttempted(
      Set<TopicPartition> partitions, Set<TopicPartition> unknown) {
    return errors(
        partitions,
        each ->
            unknown.contains(each)
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : Errors.OPERATION_NOT_ATTEMPTED);
  }

  public static Map<TopicPartition, Errors> all(Set<TopicPartition> partitions, Errors error) {
    return errors(partitions, each -> error);
  }

  private static Map<TopicPartition, Errors> errors(
      Set<TopicPartition> partitions, Function<TopicPartition, Errors> error) {
    return partitions.stream().collect(toMap(Function.identity(), error));
  }
}
