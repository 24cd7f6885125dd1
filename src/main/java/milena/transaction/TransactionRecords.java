package milena.transaction;

import static milena.common.Codec.INT16;
import static milena.common.Codec.INT32;
import static milena.common.Codec.INT64;
import static milena.common.Codec.INT8;
import static milena.common.Codec.STRING;
import static milena.transaction.message.TransactionMetadata.NO_PRODUCER_ID;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.Codec;
import milena.common.FieldCursor;
import milena.common.ProducerIdAndEpoch;
import milena.transaction.message.DeferredMarkers;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Encodes the states of transactional ids as records of {@code __transaction_state}, in Apache
 * Kafka's formats, so that Kafka's tools can read the topic. A record without a value means that
 * the id is forgotten. Reads both versions of values and writes the newer one.
 */
public final class TransactionRecords {
  private static final short KEY_VERSION = 0;
  private static final short VALUE_VERSION = 1;

  // Milena's own tags, which Kafka's tools pass over.
  private static final int LAST_EPOCH_TAG = 100;
  private static final int TOPIC_IDS_TAG = 101;
  private static final int DEFERRED_TAG = 102;

  private static final Codec<TransactionState> STATE =
      INT8.as(TransactionState::ofId, TransactionState::id);
  private static final Codec<Map<String, List<Integer>>> TOPICS = Codec.map(STRING, INT32.list());
  private static final Codec<List<Uuid>> TOPIC_IDS = Codec.UUID.list();
  private static final Codec<List<DeferredMarkers>> DEFERRED =
      Codec.struct(TransactionRecords::deferredLayout).list();
  private static final Codec<String> KEY = Codec.struct(TransactionRecords::keyLayout);
  private static final Codec<TransactionMetadata> VALUE =
      Codec.struct(TransactionRecords::valueLayout);

  private TransactionRecords() {}

  /**
   * A transactional id and its state.
   *
   * @param metadata null when the id is forgotten
   */
  public record Read(String transactionalId, TransactionMetadata metadata) {}

  /** The key of all records of an id; compaction keeps the newest. */
  public static ByteBuffer key(String transactionalId) {
    return KEY.encode(transactionalId);
  }

  /** The value that stores a state; null, a tombstone, for null. */
  public static ByteBuffer value(TransactionMetadata metadata) {
    return metadata == null ? null : VALUE.encode(metadata);
  }

  /**
   * Reads a record back.
   *
   * @param value null in a tombstone
   * @return empty for records in versions that aren't known here
   * @throws RuntimeException when the record is damaged
   */
  public static Optional<Read> read(ByteBuffer key, ByteBuffer value) {
    if (INT16.decode(key) != KEY_VERSION) {
      return Optional.empty();
    }
    String transactionalId = KEY.decode(key);
    return value == null
        ? Optional.of(new Read(transactionalId, null))
        : Optional.ofNullable(VALUE.decode(value)).map(state -> new Read(transactionalId, state));
  }

  private static String keyLayout(FieldCursor<String> fields) {
    fields.next(INT16, id -> KEY_VERSION);
    return fields.next(STRING, id -> id);
  }

  /** Null for an unknown version. */
  private static TransactionMetadata valueLayout(FieldCursor<TransactionMetadata> fields) {
    int version = fields.version(any -> VALUE_VERSION, VALUE_VERSION);
    if (version < 0 || version > VALUE_VERSION) {
      return null;
    }
    long producerId = fields.next(INT64, each -> each.producer().producerId());
    short epoch = fields.next(INT16, each -> each.producer().producerEpoch());
    int timeoutMs = fields.next(INT32, TransactionMetadata::timeoutMs);
    TransactionState state = fields.next(STATE, TransactionMetadata::state);
    Map<String, List<Integer>> topics = fields.next(TOPICS, TransactionRecords::topicsOf);
    long updatedMs = fields.next(INT64, TransactionMetadata::updatedMs);
    long startMs = fields.next(INT64, TransactionMetadata::startMs);
    long lastId = fields.tag(0, INT64, each -> each.lastProducer().producerId(), NO_PRODUCER_ID);
    long nextId = fields.tag(1, INT64, TransactionMetadata::nextProducerId, NO_PRODUCER_ID);
    short level = fields.tag(2, INT16, TransactionMetadata::transactionVersion, (short) 0);
    short lastEpoch =
        fields.tag(LAST_EPOCH_TAG, INT16, each -> each.lastProducer().producerEpoch(), (short) -1);
    List<Uuid> topicIds =
        fields.tag(TOPIC_IDS_TAG, TOPIC_IDS, each -> List.copyOf(each.topicIds()), List.of());
    List<DeferredMarkers> deferred =
        fields.tag(DEFERRED_TAG, DEFERRED, TransactionMetadata::deferred, List.of());
    return new TransactionMetadata(
        new ProducerIdAndEpoch(producerId, epoch),
        lastEpoch < 0 ? ProducerIdAndEpoch.NONE : new ProducerIdAndEpoch(lastId, lastEpoch),
        nextId,
        timeoutMs,
        state,
        partitionsOf(topics),
        startMs,
        updatedMs,
        level,
        Set.copyOf(topicIds),
        deferred);
  }

  private static DeferredMarkers deferredLayout(FieldCursor<DeferredMarkers> fields) {
    return new DeferredMarkers(
        fields.next(Codec.UUID, DeferredMarkers::topicId),
        partitionsOf(fields.next(TOPICS, each -> byTopic(each.partitions()))),
        new ProducerIdAndEpoch(
            fields.next(INT64, each -> each.producer().producerId()),
            fields.next(INT16, each -> each.producer().producerEpoch())),
        fields.next(INT8, each -> (byte) (each.commit() ? 1 : 0)) != 0,
        fields.next(INT16, DeferredMarkers::transactionVersion));
  }

  /** Null for an id without a transaction, as Kafka stores it. */
  private static Map<String, List<Integer>> topicsOf(TransactionMetadata metadata) {
    return metadata.state() == TransactionState.EMPTY ? null : byTopic(metadata.partitions());
  }

  private static Map<String, List<Integer>> byTopic(Set<TopicPartition> partitions) {
    Map<String, List<Integer>> topics = new LinkedHashMap<>();
    for (TopicPartition each : partitions) {
      topics.computeIfAbsent(each.topic(), topic -> new ArrayList<>()).add(each.partition());
    }
    return topics;
  }

  private static Set<TopicPartition> partitionsOf(Map<String, List<Integer>> topics) {
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    if (topics != null) {
      topics.forEach(
          (topic, all) -> all.forEach(k -> partitions.add(new TopicPartition(topic, k))));
    }
    return partitions;
  }
}
