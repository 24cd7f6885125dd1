package milena.kafka.api.share.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import milena.common.TopicIdPartition;
import milena.share.state.DeliveryState;
import milena.share.state.SharePartitionKey;
import milena.share.state.ShareStateRequest;
import milena.share.state.ShareStateRequest.Delete;
import milena.share.state.ShareStateRequest.Initialize;
import milena.share.state.ShareStateRequest.Read;
import milena.share.state.ShareStateRequest.ReadSummary;
import milena.share.state.ShareStateRequest.Write;
import milena.share.state.ShareStateResponse;
import milena.share.state.ShareStateResponse.Done;
import milena.share.state.ShareStateResponse.Rejected;
import milena.share.state.ShareStateResponse.State;
import milena.share.state.ShareStateResponse.Summary;
import milena.share.state.StateBatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;

/**
 * Translates between the share coordinator's own requests and its five APIs, for both sides. Their
 * messages have one shape and call the same things by the same names, so they are handled as
 * structures of Kafka's schemas. Each operation gets its own topic entry, and the results come in
 * the same order.
 */
final class ShareStateMessages {
  static final Map<Class<? extends ShareStateRequest>, ApiKeys> APIS =
      Map.of(
          Initialize.class, ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
          Read.class, ApiKeys.READ_SHARE_GROUP_STATE,
          Write.class, ApiKeys.WRITE_SHARE_GROUP_STATE,
          Delete.class, ApiKeys.DELETE_SHARE_GROUP_STATE,
          ReadSummary.class, ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY);

  private static final String TOPICS = "topics";
  private static final String RESULTS = "results";
  private static final String PARTITIONS = "partitions";
  private static final String STATE_EPOCH = "state_epoch";
  private static final String LEADER_EPOCH = "leader_epoch";
  private static final String START_OFFSET = "start_offset";
  private static final String FINAL_COUNT = "delivery_complete_count";
  private static final String BATCHES = "state_batches";
  private static final int UNKNOWN = -1;

  /** A request to the share coordinator, and what it is about. */
  record Request(SharePartitionKey key, ShareStateRequest request) {
    ApiKeys api() {
      return APIS.get(request.getClass());
    }
  }

  private ShareStateMessages() {}

  // Requests --------------------------------------------------------------------------------

  /**
   * @param requests at least one; all for the same API and about the same group
   */
  static ApiMessage request(List<Request> requests) {
    ApiKeys api = requests.get(0).api();
    Struct request =
        withoutTags(new Struct(api.messageType.requestSchemas()[api.latestVersion()]))
            .set("group_id", requests.get(0).key().groupId());
    setTopics(request, TOPICS, requests, (entry, k) -> set(entry, requests.get(k).request()));
    return read(request, api.messageType.newRequest());
  }

  private static void set(Struct entry, ShareStateRequest request) {
    if (request instanceof Initialize initialize) {
      entry.set(STATE_EPOCH, initialize.stateEpoch()).set(START_OFFSET, initialize.startOffset());
    } else if (request instanceof Read read) {
      entry.set(LEADER_EPOCH, read.leaderEpoch());
    } else if (request instanceof ReadSummary) {
      entry.set(LEADER_EPOCH, UNKNOWN);
    } else if (request instanceof Write write) {
      entry
          .set(STATE_EPOCH, write.stateEpoch())
          .set(LEADER_EPOCH, write.leaderEpoch())
          .set(START_OFFSET, write.startOffset())
          .set(FINAL_COUNT, UNKNOWN); // the coordinator counts final records itself
      setBatches(entry, write.batches());
    }
  }

  /**
   * @throws IllegalArgumentException when the request makes no sense
   */
  static List<Request> requests(ApiMessage message) {
    ApiKeys api = ApiKeys.forId(message.apiKey());
    Struct request = structOf(message, api.messageType.requestSchemas());
    List<Request> requests = new ArrayList<>();
    for (Struct topic : array(request, TOPICS)) {
      for (Struct entry : array(topic, PARTITIONS)) {
        ShareStateRequest requested = requestOf(api, entry);
        TopicIdPartition id =
            new TopicIdPartition((Uuid) topic.get("topic_id"), entry.getInt("partition"));
        requests.add(
            new Request(new SharePartitionKey(request.getString("group_id"), id), requested));
      }
    }
    return requests;
  }

  private static ShareStateRequest requestOf(ApiKeys api, Struct entry) {
    return switch (api) {
      case INITIALIZE_SHARE_GROUP_STATE ->
          new Initialize(entry.getInt(STATE_EPOCH), entry.getLong(START_OFFSET));
      case READ_SHARE_GROUP_STATE -> new Read(entry.getInt(LEADER_EPOCH));
      case WRITE_SHARE_GROUP_STATE ->
          new Write(
              entry.getInt(STATE_EPOCH),
              entry.getInt(LEADER_EPOCH),
              entry.getLong(START_OFFSET),
              batchesOf(entry));
      case DELETE_SHARE_GROUP_STATE -> new Delete();
      case READ_SHARE_GROUP_STATE_SUMMARY -> new ReadSummary();
      default -> throw new IllegalStateException(api + " is not a share coordinator API");
    };
  }

  // Responses -------------------------------------------------------------------------------

  static ApiMessage response(
      ApiKeys api, List<Request> requests, List<ShareStateResponse> responses) {
    Struct response =
        withoutTags(new Struct(api.messageType.responseSchemas()[api.latestVersion()]));
    setTopics(response, RESULTS, requests, (entry, k) -> set(api, entry, responses.get(k)));
    return read(response, api.messageType.newResponse());
  }

  private static void set(ApiKeys api, Struct entry, ShareStateResponse response) {
    Errors error = response.error();
    entry.set("error_code", error.code());
    entry.set("error_message", error == Errors.NONE ? null : error.message());
    if (api == ApiKeys.READ_SHARE_GROUP_STATE) {
      State state = response instanceof State found ? found : new State(0, 0, List.of());
      entry.set(STATE_EPOCH, state.stateEpoch()).set(START_OFFSET, state.startOffset());
      setBatches(entry, state.batches());
    } else if (api == ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY) {
      Summary summary = response instanceof Summary found ? found : new Summary(0, 0, 0, UNKNOWN);
      entry
          .set(STATE_EPOCH, summary.stateEpoch())
          .set(LEADER_EPOCH, summary.leaderEpoch())
          .set(START_OFFSET, summary.startOffset())
          .set(FINAL_COUNT, summary.finalCount());
    }
  }

  static List<ShareStateResponse> responses(ApiMessage message) {
    ApiKeys api = ApiKeys.forId(message.apiKey());
    return array(structOf(message, api.messageType.responseSchemas()), RESULTS).stream()
        .flatMap(topic -> array(topic, PARTITIONS).stream())
        .map(entry -> responseOf(api, entry))
        .toList();
  }

  private static ShareStateResponse responseOf(ApiKeys api, Struct entry) {
    Errors error = Errors.forCode(entry.getShort("error_code"));
    if (error != Errors.NONE) {
      return new Rejected(error);
    }
    return switch (api) {
      case READ_SHARE_GROUP_STATE ->
          new State(entry.getInt(STATE_EPOCH), entry.getLong(START_OFFSET), batchesOf(entry));
      case READ_SHARE_GROUP_STATE_SUMMARY ->
          new Summary(
              entry.getInt(STATE_EPOCH),
              entry.getInt(LEADER_EPOCH),
              entry.getLong(START_OFFSET),
              entry.getInt(FINAL_COUNT));
      default -> new Done();
    };
  }

  // Shared by both --------------------------------------------------------------------------

  /**
   * @param content fills in the partition's entry for the query with this index
   */
  private static void setTopics(
      Struct message, String field, List<Request> requests, ObjIntConsumer<Struct> content) {
    Struct[] topics = new Struct[requests.size()];
    for (int k = 0; k < topics.length; k++) {
      TopicIdPartition id = requests.get(k).key().partition();
      topics[k] = withoutTags(message.instance(field)).set("topic_id", id.topicId());
      Struct entry = withoutTags(topics[k].instance(PARTITIONS)).set("partition", id.partition());
      content.accept(entry, k);
      topics[k].set(PARTITIONS, new Struct[] {entry});
    }
    message.set(field, topics);
  }

  private static void setBatches(Struct entry, List<StateBatch> batches) {
    entry.set(
        BATCHES,
        batches.stream()
            .map(
                batch ->
                    withoutTags(entry.instance(BATCHES))
                        .set("first_offset", batch.firstOffset())
                        .set("last_offset", batch.lastOffset())
                        .set("delivery_state", batch.state().id())
                        .set("delivery_count", batch.deliveryCount()))
            .toArray());
  }

  private static List<StateBatch> batchesOf(Struct entry) {
    return array(entry, BATCHES).stream()
        .map(
            batch ->
                new StateBatch(
                    batch.getLong("first_offset"),
                    batch.getLong("last_offset"),
                    DeliveryState.ofId((Byte) batch.get("delivery_state")),
                    batch.getShort("delivery_count")))
        .toList();
  }

  private static List<Struct> array(Struct struct, String field) {
    return Arrays.stream(struct.getArray(field)).map(Struct.class::cast).toList();
  }

  private static Struct withoutTags(Struct struct) {
    return struct.set("_tagged_fields", Collections.emptyNavigableMap());
  }

  /** The message in its newest version, which has all fields. */
  private static Struct structOf(ApiMessage message, Schema[] schemas) {
    short version = message.highestSupportedVersion();
    return schemas[version].read(MessageUtil.toByteBufferAccessor(message, version).buffer());
  }

  private static ApiMessage read(Struct struct, ApiMessage into) {
    ByteBuffer bytes = ByteBuffer.allocate(struct.sizeOf());
    struct.writeTo(bytes);
    into.read(new ByteBufferAccessor(bytes.flip()), into.highestSupportedVersion());
    return into;
  }
}
