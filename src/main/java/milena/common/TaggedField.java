package milena.common;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Lists all tagged fields (KIP-482) that Milena adds to Kafka's protocol. Apache Kafka and releases
 * that don't know a field ignore it.
 *
 * <p>Released nodes and tools depend on these numbers and contents. A number is unique only within
 * one structure of a request or response, so callers must pass the structure that is named here.
 */
public enum TaggedField {
  /** Request partition, empty: a follower without records wants to skip the uploaded ones. */
  SKIP_UPLOADED(ApiKeys.FETCH, 10_000),

  /**
   * Response partition, one long: the confirmed end of remote storage. With {@link
   * #TIERED_HISTORY}, the end in a listing that was made for this follower.
   */
  TIERED_END(ApiKeys.FETCH, 10_000),

  /** Response partition with OFFSET_MOVED_TO_TIERED_STORAGE: an encoded {@code TieredHistory}. */
  TIERED_HISTORY(ApiKeys.FETCH, 10_001),

  /**
   * Response partition, three longs: the end of remote storage, and the bounds of a gap in it. The
   * field replaces {@link #TIERED_END}.
   */
  TIERED_GAP(ApiKeys.FETCH, 10_002),
  /** Response partition for a mirror, one long: the topic's delay, if it has one. */
  DELIVERY_DELAY(ApiKeys.FETCH, 10_003),

  /** Response partition for a follower, longs: a {@code CompactedHistory}. */
  COMPACTED_HISTORY(ApiKeys.FETCH, 10_004),

  /**
   * Request partition: a consumer's offset as a long, then its host and client id. Response
   * partition, ten or more longs: the leader's measurements of that consumer.
   */
  CONSUMER_STATS(ApiKeys.LIST_OFFSETS, 10_000),

  /**
   * Response partition for the latest tiered offset, longs: the number of offsets without records,
   * then the bounds of the first gaps. Don't request {@link #CONSUMER_STATS} with that offset.
   */
  REMOTE_GAPS(ApiKeys.LIST_OFFSETS, 10_000),
  /**
   * Request partition, empty: waiting records count. Response partition for the latest offset of a
   * delayed topic, two longs: the number of waiting records, and when the next one is due.
   */
  WAITING_RECORDS(ApiKeys.LIST_OFFSETS, 10_001),

  /** Response to a mirror, one long: when the cluster was restored from remote storage. */
  RESTORE_TIME(ApiKeys.METADATA, 10_000),

  /**
   * Topic in a response to a mirror, empty: it is encrypted. The mirror may not see its configs.
   */
  ENCRYPTED_TOPIC(ApiKeys.METADATA, 10_001),

  /** Request and response partition, two longs: the bounds of a remote gap to skip. */
  SKIP_GAP(ApiKeys.DELETE_RECORDS, 10_000),

  /** Request, one long: the offsets are copies, read from a mirror's source at this time. */
  COPIED_OFFSETS(ApiKeys.OFFSET_COMMIT, 10_000),

  /** Request group, empty: the response marks copied offsets with leader epoch -2. */
  MARK_COPIES(ApiKeys.OFFSET_FETCH, 10_000),

  /** Response member, empty: the rebalance is waiting for this member. */
  AWAITED_MEMBER(ApiKeys.DESCRIBE_GROUPS, 10_000),

  /** Request for one group, empty. Response group: each {@code PastRebalance}, as JSON. */
  REBALANCES(ApiKeys.DESCRIBE_GROUPS, 10_001),

  /** Request, empty. Response: each {@link Problem} of the cluster's nodes, as UTF-8 text. */
  PROBLEMS(ApiKeys.DESCRIBE_LOG_DIRS, 10_000),

  /** Request, empty. Response directory, one byte: whether its disk is encrypted. */
  DISK_ENCRYPTION(ApiKeys.DESCRIBE_LOG_DIRS, 10_001),

  /** Request, empty. Response: the status of the cluster's encryption keys, as JSON. */
  KEY_STATUS(ApiKeys.DESCRIBE_LOG_DIRS, 10_010),

  /** Request, empty. Response: a {@code DeletedTopicStatus} for each deleted topic, as JSON. */
  DELETED_TOPICS(ApiKeys.DESCRIBE_LOG_DIRS, 10_011),

  /**
   * Request, two longs: the id of a deleted topic with the requested name, whose files should be
   * erased. Send it only to a broker that knows {@link #DELETED_TOPICS}; any other would delete
   * live topics.
   */
  PURGE(ApiKeys.DELETE_TOPICS, 10_000),

  /** Request: a {@code MirrorQuery} as JSON. Response: its result or error message, as JSON. */
  MIRROR_QUERY(ApiKeys.DESCRIBE_LOG_DIRS, 10_020),

  /** Request: a {@code MirrorChange} as JSON. Response: its result or error message, as JSON. */
  MIRROR_CHANGE(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 10_000),

  /** Request: a {@code BalancerQuery} as JSON. Response: its result or error message, as JSON. */
  BALANCER_QUERY(ApiKeys.DESCRIBE_LOG_DIRS, 10_030),

  /** Request: a {@code BalancerChange} as JSON. Response: an error message, if any, as JSON. */
  BALANCER_CHANGE(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 10_001),

  /**
   * Request, two longs: a broker's id, and 1 to demote or 0 to promote it. Response, one long: how
   * many partitions it leads afterwards.
   */
  DEMOTE(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 10_002),
  /**
   * Request, empty. Response: the first topic's count of invalid records, then the last one's time
   * and reason.
   */
  VALIDATION_FAILURES(ApiKeys.DESCRIBE_PRODUCERS, 10_000),
  /** Request, empty. Response topic: each {@code TopicProducer} that this broker knows. */
  RECENT_PRODUCERS(ApiKeys.DESCRIBE_PRODUCERS, 10_001),

  /** Request, empty: the leader responds only after it has committed an entry. */
  TEST_COMMIT(ApiKeys.DESCRIBE_QUORUM, 10_000),

  /** Request group, empty. Response group, one long: the dead-letter records that were dropped. */
  LOST_DEAD_LETTERS(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 10_000),

  /**
   * Request, one long: the epoch of the metadata rollback to accept, or 0 for none. Response, one
   * long: the epoch of the rollback that is still pending, or 0.
   */
  ACCEPT_ROLLBACK(ApiKeys.UPDATE_FEATURES, 10_000);

  private static final long[] NO_LONGS = {};

  private final ApiKeys api;
  private final int tag;

  TaggedField(ApiKeys api, int tag) {
    this.api = api;
    this.tag = tag;
  }

  public ApiKeys api() {
    return api;
  }

  /** Adds the field to a structure, and returns the structure. */
  public <M extends Message> M put(M structure, byte... bytes) {
    structure.unknownTaggedFields().add(new RawTaggedField(tag, bytes));
    return structure;
  }

  public <M extends Message> M putLongs(M structure, long... numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES);
    bytes.asLongBuffer().put(numbers);
    return put(structure, bytes.array());
  }

  public boolean isIn(Message structure) {
    return get(structure) != null;
  }

  /** Returns the field's bytes, or null if it is absent. */
  public byte[] get(Message structure) {
    for (RawTaggedField field : structure.unknownTaggedFields()) {
      if (field.tag() == tag) {
        return field.data();
      }
    }
    return null;
  }

  /** Returns the field's numbers, or none if it is absent or doesn't consist of whole longs. */
  public long[] getLongs(Message structure) {
    byte[] bytes = get(structure);
    if (bytes == null || bytes.length % Long.BYTES != 0) {
      return NO_LONGS;
    }
    long[] numbers = new long[bytes.length / Long.BYTES];
    ByteBuffer.wrap(bytes).asLongBuffer().get(numbers);
    return numbers;
  }
}
