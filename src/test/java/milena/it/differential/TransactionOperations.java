package milena.it.differential;

import static milena.it.differential.Messages.fields;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Idempotent and transactional producers, with both versions of the transaction protocol. */
record TransactionOperations(Choices any) {
  /** The producer without a transactional id. */
  static final String IDEMPOTENT = "idempotent";

  private static final long UNKNOWN_PRODUCER_ID = 1L << 40;
  private static final Set<Errors> NOT_YET =
      Set.of(Errors.CONCURRENT_TRANSACTIONS, Errors.COORDINATOR_LOAD_IN_PROGRESS);

  static Operation init(String producer) {
    return Operation.of(
            ApiKeys.INIT_PRODUCER_ID,
            "transactional_id",
            transactionalId(producer),
            "transaction_timeout_ms",
            900_000,
            "producer_id",
            -1,
            "producer_epoch",
            -1)
        .to(Variable.transactionCoordinator(producer))
        .via(TransactionOperations::callUntilReady)
        .onSuccess((session, response) -> learn(session, producer, response));
  }

  Operation init() {
    String producer = any.usually(producer(), IDEMPOTENT);
    Operation init = init(producer).version(any.request(ApiKeys.INIT_PRODUCER_ID).version());
    return any.usually(
        any.oneOf(
            init, init.with("producer_id", anyId(producer), "producer_epoch", anyEpoch(producer))),
        init.with("transaction_timeout_ms", any.oneOf(0, -1, Integer.MAX_VALUE)),
        init.with("producer_epoch", 0));
  }

  Operation produce() {
    String producer = any.oneOf("~x", "~x", "~y", IDEMPOTENT);
    String topic = any.usually("~a", "~b", "~c");
    int partition = any.partition();
    Function<Session, Variable> inEpoch =
        session ->
            Variable.learned(
                "sequence of "
                    + List.of(
                        id(producer).number(session),
                        epoch(producer).number(session),
                        topic,
                        partition),
                0);
    Variable sequence =
        new Variable("next sequence", session -> inEpoch.apply(session).number(session));
    int skipped = any.usually(0, -1, -1, 1);
    Variable batch =
        Batches.ofProducer(
            id(producer), anyEpoch(producer), sequence.plus(skipped), !producer.equals(IDEMPOTENT));
    return RecordOperations.produce(topic, partition, batch)
        .version(any.request(ApiKeys.PRODUCE).version())
        .with("transactional_id", any.usually(transactionalId(producer), null, "~unknown"))
        .onSuccess(
            (session, response) -> {
              if (response.findPath("error_code").asInt() == 0) {
                inEpoch
                    .apply(session)
                    .set(session, Math.max(0, sequence.number(session) + skipped) + 1);
              }
            });
  }

  /** Versions above 3 are for brokers. */
  Operation addPartitions() {
    String producer = producer();
    return Operation.of(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            "v3_and_below_transactional_id",
            producer,
            "v3_and_below_producer_id",
            anyId(producer),
            "v3_and_below_producer_epoch",
            anyEpoch(producer),
            "v3_and_below_topics",
            any.topics(name -> fields("name", name, "partitions", any.partitions())))
        .version(any.between(0, 3))
        .to(coordinator(producer));
  }

  Operation addOffsets() {
    String producer = producer();
    return as(producer, any.request(ApiKeys.ADD_OFFSETS_TO_TXN, "group_id", any.group()))
        .to(coordinator(producer));
  }

  /** Pending offsets of the empty group id would outlast the sequence. */
  Operation commitOffsets(List<String> members) {
    return as(
        producer(),
        new GroupOperations(any)
            .commit(ApiKeys.TXN_OFFSET_COMMIT, any.usually("~g", "~h"), members));
  }

  Operation end() {
    String producer = producer();
    return as(producer, any.request(ApiKeys.END_TXN, "committed", any.oneIn(2)))
        .to(coordinator(producer))
        .via(TransactionOperations::callUntilReady)
        .onSuccess((session, response) -> learn(session, producer, response));
  }

  Operation describe() {
    return any.request(ApiKeys.DESCRIBE_TRANSACTIONS, "transactional_ids", any.some(this::producer))
        .to(coordinator("~x"));
  }

  Operation list() {
    return any.request(
        ApiKeys.LIST_TRANSACTIONS,
        "state_filters",
        any.oneOf(
            List.of(),
            any.some(
                () ->
                    any.oneOf(
                        "Ongoing", "Empty", "CompleteCommit", "CompleteAbort", "Dead", "ongoing"))),
        "producer_id_filters",
        any.oneOf(List.of(), any.some(() -> id(producer()))),
        "duration_filter",
        any.usually(-1, -2, 3_600_000),
        "transactional_id_pattern",
        any.oneOf(null, null, "", ".*x", "x", "("));
  }

  Operation describeProducers() {
    return any.request(
            ApiKeys.DESCRIBE_PRODUCERS,
            "topics",
            any.topics(name -> fields("name", name, "partition_indexes", any.partitions())))
        .to(any.leader());
  }

  /** Like a client, waits for a block of producer ids, and for the previous transaction to end. */
  private static JsonNode callUntilReady(Session session, Operation request) {
    return session.callUntil(request, response -> !NOT_YET.contains(Session.error(response)));
  }

  private Operation as(String producer, Operation request) {
    return request.with(
        "transactional_id",
        producer,
        "producer_id",
        anyId(producer),
        "producer_epoch",
        anyEpoch(producer));
  }

  private String producer() {
    return any.usually(any.oneOf("~x", "~x", "~y"), "~unknown", "");
  }

  private Object coordinator(String producer) {
    return any.usually(Variable.transactionCoordinator(producer), any.broker());
  }

  private Object anyId(String producer) {
    return any.usually(id(producer), UNKNOWN_PRODUCER_ID);
  }

  private Variable anyEpoch(String producer) {
    return epoch(producer).plus(any.usually(0, -1, -1, 1));
  }

  private static String transactionalId(String producer) {
    return producer.equals(IDEMPOTENT) ? null : producer;
  }

  static Variable id(String producer) {
    return Variable.learned("producer id of " + producer, UNKNOWN_PRODUCER_ID);
  }

  private static Variable epoch(String producer) {
    return Variable.learned("epoch of " + producer, 0);
  }

  private static void learn(Session session, String producer, JsonNode response) {
    long id = response.path("producer_id").asLong(-1);
    if (id >= 0) {
      id(producer).set(session, id);
      epoch(producer).set(session, response.path("producer_epoch").asInt());
      session.names().alias("producer " + id, "producer " + producer);
    }
  }
}
