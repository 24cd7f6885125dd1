package milena.metadata.kafka;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.common.OffsetAndEpoch;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.FeatureLevels;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Rebuilds the state of an Apache Kafka cluster from its KRaft metadata log. Read the newest
 * snapshot first and then the log; {@link #founding} gives the events that make a cluster of Milena
 * from it.
 *
 * <p>The value of each record is
 *
 * <pre>
 *   frame version (1) | type | version     unsigned varints
 *   fields, see {@link FieldReader}
 * </pre>
 *
 * Records of brokers and controllers are skipped: Milena's nodes register when they start.
 */
public final class KafkaCluster {
  private static final int FRAME_VERSION = 1;

  // The types of records.
  private static final int REGISTER_BROKER = 0;
  private static final int UNREGISTER_BROKER = 1;
  private static final int TOPIC = 2;
  private static final int PARTITION = 3;
  private static final int CONFIG = 4;
  private static final int PARTITION_CHANGE = 5;
  private static final int FENCE_BROKER = 7;
  private static final int UNFENCE_BROKER = 8;
  private static final int REMOVE_TOPIC = 9;
  private static final int DELEGATION_TOKEN = 10;
  private static final int SCRAM_USER = 11;
  private static final int FEATURE_LEVEL = 12;
  private static final int CLIENT_QUOTA = 14;
  private static final int PRODUCER_IDS = 15;
  private static final int BROKER_CHANGE = 17;
  private static final int ACL = 18;
  private static final int REMOVE_ACL = 19;
  private static final int NO_OP = 20;
  private static final int ZOOKEEPER_STATE = 21;
  private static final int REMOVE_SCRAM_USER = 22;
  private static final int BEGIN_TRANSACTION = 23;
  private static final int END_TRANSACTION = 24;
  private static final int ABORT_TRANSACTION = 25;
  private static final int REMOVE_DELEGATION_TOKEN = 26;
  private static final int REGISTER_CONTROLLER = 27;
  private static final int CLEAR_ELIGIBLE = 28;
  private static final int UNREGISTER_CONTROLLER = 29;

  /** Control records have their type in the key, behind a version. */
  private static final int CONTROL_TYPE_AT = 2;

  private static final short LEADER_CHANGE = 2;
  private static final short VOTERS = 6;

  private final KafkaTopics topics = new KafkaTopics();
  private final KafkaSecurity security = new KafkaSecurity();
  private final Map<ConfigResource, Map<String, String>> configs = new LinkedHashMap<>();
  private final Map<String, Short> features = new HashMap<>();
  private long nextProducerId;

  /** The records of a transaction that has not ended yet; null outside of one. */
  private List<ByteBuffer> transaction;

  private OffsetAndEpoch end = new OffsetAndEpoch(0, 0);
  private List<Integer> voters = List.of();
  private List<Voter> addressedVoters = List.of();

  /**
   * Reads a snapshot.
   *
   * @param upTo the end of what it contains
   * @throws IllegalArgumentException when it is damaged, or from a later version of Kafka
   */
  public void readSnapshot(ByteBuffer batches, OffsetAndEpoch upTo) {
    read(batches, 0);
    end = upTo;
  }

  /**
   * Reads a segment of the log from where this cluster ends.
   *
   * @throws IllegalArgumentException when it is damaged, or from a later version of Kafka
   */
  public void readLog(ByteBuffer batches) {
    OffsetAndEpoch last = read(batches, end.offset());
    end = last.offset() > end.offset() ? last : end;
  }

  /** The offset after the last record, and the leader epoch of that record. */
  public OffsetAndEpoch end() {
    return end;
  }

  /** The ids of the controllers. */
  public List<Integer> voters() {
    return voters;
  }

  /** The controllers of a dynamic quorum, each with its first endpoint; none for a static one. */
  public List<Voter> addressedVoters() {
    return addressedVoters;
  }

  /** The level of each feature that was ever set. */
  public Map<String, Short> features() {
    return Map.copyOf(features);
  }

  /** The events that give a cluster the same ACLs, users and quotas. */
  public List<MetadataEvent> securityEvents() {
    return List.copyOf(security.founding());
  }

  private OffsetAndEpoch read(ByteBuffer bytes, long from) {
    RecordBatches batches = new RecordBatches().wrap(bytes);
    OffsetAndEpoch last = new OffsetAndEpoch(0, 0);
    try (RecordCursor records = new RecordCursor()) {
      while (batches.next()) {
        RecordBatch batch = batches.batch();
        if (!batch.isCrcValid()) {
          throw new IllegalArgumentException(
              "The batch at byte " + batches.position() + " is damaged");
        }
        records.start(batch);
        while (records.next()) {
          if (batch.isControl()) {
            takeVoters(records.key().getShort(CONTROL_TYPE_AT), records.value());
          } else if (records.offset() >= from) {
            take(records.value());
          }
        }
        last = new OffsetAndEpoch(batch.nextOffset(), batch.partitionLeaderEpoch());
      }
    } catch (IllegalArgumentException e) {
      throw e;
    } catch (RuntimeException e) {
      // Kafka's readers throw plain ones, and any field may be null that shouldn't be.
      throw new IllegalArgumentException(
          "The batch at byte " + batches.position() + " has a damaged record", e);
    }
    if (batches.ending() != RecordBatches.Ending.CLEAN) {
      throw new IllegalArgumentException("There is no whole batch at byte " + batches.position());
    }
    return last;
  }

  /** Each leader has written who votes, and so has who changed the voters. */
  private void takeVoters(short type, ByteBuffer value) {
    ByteBufferAccessor in = new ByteBufferAccessor(value);
    if (type == LEADER_CHANGE) {
      voters =
          new LeaderChangeMessage(in, (short) 0)
              .voters().stream().map(LeaderChangeMessage.Voter::voterId).toList();
    } else if (type == VOTERS) {
      features.put(FeatureLevels.KRAFT_VERSION, (short) 1); // only such a quorum has this record
      List<VotersRecord.Voter> all = new VotersRecord(in, (short) 0).voters();
      voters = all.stream().map(VotersRecord.Voter::voterId).toList();
      addressedVoters =
          all.stream()
              .flatMap(
                  voter ->
                      voter.endpoints().stream()
                          .limit(1)
                          .map(at -> new Voter(voter.voterId(), new Address(at.host(), at.port()))))
              .toList();
    }
  }

  /** The records of a transaction count when it has ended. */
  private void take(ByteBuffer value) {
    FieldReader in = new FieldReader(value.duplicate());
    int frame = in.readUnsignedVarint();
    if (frame != FRAME_VERSION) {
      throw new IllegalArgumentException("Records of frame version " + frame + " are unknown");
    }
    switch (in.readUnsignedVarint()) {
      case BEGIN_TRANSACTION -> transaction = new ArrayList<>();
      case END_TRANSACTION -> {
        List<ByteBuffer> ended = transaction;
        transaction = null;
        ended.forEach(this::apply);
      }
      case ABORT_TRANSACTION -> transaction = null;
      default -> {
        if (transaction == null) {
          apply(value);
        } else {
          ByteBuffer copy = ByteBuffer.allocate(value.remaining());
          transaction.add(copy.put(value).flip());
        }
      }
    }
  }

  private void apply(ByteBuffer value) {
    FieldReader in = new FieldReader(value);
    in.readUnsignedVarint(); // the frame's version
    int type = in.readUnsignedVarint();
    int version = in.readUnsignedVarint();
    apply(type, version, in);
  }

  private void apply(int type, int version, FieldReader in) {
    boolean isPartition = type == PARTITION || type == PARTITION_CHANGE;
    boolean isBroker = type == REGISTER_BROKER || type == BROKER_CHANGE;
    if (version > (isPartition ? 2 : 0) && !isBroker) {
      throw new IllegalArgumentException(
          "Records of type %d in version %d are from a later version of Kafka"
              .formatted(type, version));
    }
    switch (type) {
      case REGISTER_BROKER,
          UNREGISTER_BROKER,
          FENCE_BROKER,
          UNFENCE_BROKER,
          BROKER_CHANGE,
          REGISTER_CONTROLLER,
          UNREGISTER_CONTROLLER,
          NO_OP,
          ZOOKEEPER_STATE -> {}
      case TOPIC -> topics.created(in);
      case PARTITION -> topics.partition(in, version);
      case CONFIG -> config(in);
      case PARTITION_CHANGE -> topics.partitionChanged(in);
      case REMOVE_TOPIC ->
          configs.remove(new ConfigResource(ConfigResource.Type.TOPIC, topics.removed(in)));
      case DELEGATION_TOKEN -> security.tokenSet(in);
      case SCRAM_USER -> security.userSet(in);
      case FEATURE_LEVEL -> features.put(in.readText(), in.readShort());
      case CLIENT_QUOTA -> security.quota(in);
      case PRODUCER_IDS -> {
        in.readInt();
        in.readLong();
        nextProducerId = in.readLong();
      }
      case ACL -> security.ruleAdded(in);
      case REMOVE_ACL -> security.ruleRemoved(in);
      case REMOVE_SCRAM_USER -> security.userRemoved(in);
      case REMOVE_DELEGATION_TOKEN -> security.tokenRemoved(in);
      case CLEAR_ELIGIBLE -> topics.eligibleCleared(in);
      default ->
          throw new IllegalArgumentException(
              "Records of type " + type + " are from a later version of Kafka");
    }
  }

  private void config(FieldReader in) {
    ConfigResource resource =
        new ConfigResource(ConfigResource.Type.forId(in.readByte()), in.readText());
    Map<String, String> settings = configs.computeIfAbsent(resource, each -> new TreeMap<>());
    String name = in.readText();
    String value = in.readNullableText();
    if (value == null) {
      settings.remove(name);
    } else {
      settings.put(name, value);
    }
  }

  /**
   * The events that create a cluster with the same topics, settings, ACLs, users and quotas.
   *
   * @throws IllegalArgumentException when Milena can't take the cluster over
   */
  public List<MetadataEvent> founding(String clusterId) {
    short level = features.getOrDefault(FeatureLevels.METADATA_VERSION, (short) 0);
    if (level > FeatureLevels.NEWEST_METADATA_VERSION) {
      throw new IllegalArgumentException(
          "Its metadata.version is %d, of a version of Kafka after 4.4".formatted(level));
    }
    if (nextProducerId < 0) {
      throw new IllegalArgumentException("Its next producer id is " + nextProducerId);
    }
    List<MetadataEvent> events = new ArrayList<>();
    events.add(new ClusterNamed(clusterId));
    events.add(new ProducerIdsAllocated(nextProducerId));
    events.addAll(FeatureLevels.founding(features));
    events.addAll(topics.founding());
    configs.forEach(
        (resource, settings) -> {
          if (!settings.isEmpty()) {
            events.add(new ConfigsReplaced(resource, settings));
          }
        });
    events.addAll(security.founding());
    return events;
  }
}
