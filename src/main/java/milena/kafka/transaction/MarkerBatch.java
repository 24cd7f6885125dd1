package milena.kafka.transaction;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/** Collects the markers of one request to one broker. The {@link MarkerSender} owns each batch. */
final class MarkerBatch {
  /**
   * A partition that knows a later producer epoch has ended this transaction already: a power loss
   * has taken the coordinator's record of that.
   */
  private static final Set<Errors> FINAL =
      EnumSet.of(
          Errors.NONE,
          Errors.INVALID_PRODUCER_EPOCH,
          Errors.UNSUPPORTED_VERSION,
          Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT);

  /** Ended transactions, and their partitions that the broker leads. */
  private final Map<EndedTransaction, Set<TopicPartition>> markers = new LinkedHashMap<>();

  void add(EndedTransaction transaction, TopicPartition partition) {
    markers.computeIfAbsent(transaction, ended -> new HashSet<>()).add(partition);
  }

  int size() {
    return markers.size();
  }

  WriteTxnMarkersRequestData toRequest() {
    WriteTxnMarkersRequestData request = new WriteTxnMarkersRequestData();
    markers.forEach(
        (transaction, partitions) -> request.markers().add(transaction.toMarker(partitions)));
    return request;
  }

  /**
   * Reports the partitions of each transaction, in two sets.
   *
   * @param response null if the broker didn't respond
   * @param marked gets those that have their marker now, or can't have one
   * @param unmarked gets the others
   */
  void responded(
      WriteTxnMarkersResponseData response,
      BiConsumer<EndedTransaction, Set<TopicPartition>> marked,
      BiConsumer<EndedTransaction, Set<TopicPartition>> unmarked) {
    Map<Long, Map<TopicPartition, Errors>> results =
        response == null ? Map.of() : new WriteTxnMarkersResponse(response).errorsByProducerId();
    markers.forEach(
        (transaction, partitions) -> {
          Map<TopicPartition, Errors> errors =
              results.getOrDefault(transaction.producerId(), Map.of());
          Map<Boolean, Set<TopicPartition>> isFinal =
              partitions.stream()
                  .collect(
                      Collectors.partitioningBy(
                          each -> FINAL.contains(errors.get(each)), Collectors.toSet()));
          marked.accept(transaction, isFinal.get(true));
          unmarked.accept(transaction, isFinal.get(false));
        });
  }
}
