package milena.kafka.transaction;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.common.Keyed;
import milena.common.ProducerIdAndEpoch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;

/** Holds one transaction's part of an AddPartitionsToTxn request to another broker. */
record PendingVerification(
    String id,
    ProducerIdAndEpoch producer,
    Set<TopicPartition> partitions,
    TransactionVerifier.Mode mode,
    CompletableFuture<Map<TopicPartition, Errors>> response) {
  short epoch() {
    return producer.producerEpoch();
  }

  AddPartitionsToTxnTransaction toRequest() {
    AddPartitionsToTxnTransaction request =
        new AddPartitionsToTxnTransaction()
            .setTransactionalId(id)
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch())
            .setVerifyOnly(mode == TransactionVerifier.Mode.VERIFY);
    partitions.stream()
        .collect(groupingBy(TopicPartition::topic, mapping(TopicPartition::partition, toList())))
        .forEach(
            (topic, its) ->
                Keyed.add(
                    request.topics(),
                    new AddPartitionsToTxnTopic().setName(topic).setPartitions(its)));
    return request;
  }

  void rejected(Errors error) {
    response.complete(TransactionPartitions.all(partitions, error));
  }

  /**
   * @param result null if the response lacks it
   */
  void responded(AddPartitionsToTxnResult result) {
    Map<TopicPartition, Errors> errors =
        new HashMap<>(TransactionPartitions.all(partitions, Errors.UNKNOWN_SERVER_ERROR));
    if (result != null) {
      errors.putAll(AddPartitionsToTxnResponse.errorsForTransaction(result.topicResults()));
    }
    response.complete(errors);
  }
}
