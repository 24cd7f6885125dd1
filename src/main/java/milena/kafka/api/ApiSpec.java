package milena.kafka.api;

import static milena.kafka.api.ApiSpec.Lists.KEYED;
import static milena.kafka.api.ApiSpec.Lists.PLAIN;
import static milena.kafka.api.ApiSpec.Names.BY_HANDLER;
import static milena.kafka.api.ApiSpec.Names.LIMITED;
import static milena.kafka.api.ApiSpec.Names.LOOKED_UP;
import static milena.kafka.api.ApiSpec.Scope.BROKER;
import static milena.kafka.api.ApiSpec.Scope.CONTROLLER_TOO;
import static milena.kafka.api.ApiSpec.Scope.TELEMETRY;
import static milena.kafka.api.ResponseLimit.GENERAL;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Declares each API in one row: the highest version that its handler implements, the listeners that
 * serve it, and the limits on its lists, names and response. A {@code *Wiring} class can attach a
 * handler only to such a row. The rows name no handler, because a starting node responds to
 * ApiVersions and parses requests before it loads any handler.
 *
 * <p>A row has the name of its {@link ApiKeys} constant. A node serves only what the kafka-clients
 * on its class path can read and write: a newer library adds no version, and an older library
 * removes the APIs and versions that it lacks.
 */
public enum ApiSpec {
  PRODUCE(13, BROKER, KEYED, LIMITED, GENERAL),
  FETCH(18, BROKER, PLAIN, LIMITED, GENERAL),
  LIST_OFFSETS(11, BROKER, PLAIN, LIMITED, GENERAL),
  METADATA(13, BROKER, PLAIN, BY_HANDLER, GENERAL),
  OFFSET_COMMIT(10, BROKER, PLAIN, LIMITED, GENERAL),
  OFFSET_FETCH(10, BROKER, PLAIN, LOOKED_UP, ResponseLimit.OFFSETS),
  FIND_COORDINATOR(6, BROKER, PLAIN, LOOKED_UP, GENERAL),
  JOIN_GROUP(9, BROKER, KEYED, LIMITED, GENERAL),
  HEARTBEAT(4, BROKER, PLAIN, LIMITED, GENERAL),
  LEAVE_GROUP(5, BROKER, PLAIN, LOOKED_UP, GENERAL),
  SYNC_GROUP(5, BROKER, PLAIN, LIMITED, GENERAL),
  DESCRIBE_GROUPS(6, BROKER, PLAIN, LOOKED_UP, ResponseLimit.CLASSIC_GROUPS),
  LIST_GROUPS(5, BROKER, PLAIN, LIMITED, GENERAL),
  SASL_HANDSHAKE(1, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  API_VERSIONS(5, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  CREATE_TOPICS(7, BROKER, KEYED, LIMITED, ResponseLimit.NEW_TOPICS),
  DELETE_TOPICS(6, BROKER, KEYED, LIMITED, GENERAL),
  DELETE_RECORDS(2, BROKER, KEYED, LIMITED, GENERAL),
  INIT_PRODUCER_ID(5, BROKER, PLAIN, LIMITED, GENERAL),
  OFFSET_FOR_LEADER_EPOCH(4, BROKER, KEYED, LIMITED, GENERAL),
  ADD_PARTITIONS_TO_TXN(5, BROKER, KEYED, LIMITED, GENERAL),
  ADD_OFFSETS_TO_TXN(4, BROKER, PLAIN, LIMITED, GENERAL),
  END_TXN(5, BROKER, PLAIN, LOOKED_UP, GENERAL),
  WRITE_TXN_MARKERS(2, BROKER, PLAIN, LIMITED, GENERAL),
  TXN_OFFSET_COMMIT(6, BROKER, PLAIN, LIMITED, GENERAL),
  DESCRIBE_ACLS(3, CONTROLLER_TOO, PLAIN, LOOKED_UP, GENERAL),
  CREATE_ACLS(3, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  DELETE_ACLS(3, CONTROLLER_TOO, PLAIN, LOOKED_UP, GENERAL),
  DESCRIBE_CONFIGS(4, CONTROLLER_TOO, PLAIN, LOOKED_UP, ResponseLimit.CONFIGS),
  ALTER_CONFIGS(2, CONTROLLER_TOO, KEYED, LIMITED, GENERAL),
  ALTER_REPLICA_LOG_DIRS(2, BROKER, KEYED, LIMITED, GENERAL),
  DESCRIBE_LOG_DIRS(5, BROKER, KEYED, LIMITED, GENERAL),
  SASL_AUTHENTICATE(2, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  CREATE_PARTITIONS(3, BROKER, KEYED, LIMITED, GENERAL),
  CREATE_DELEGATION_TOKEN(3, BROKER, PLAIN, LIMITED, GENERAL),
  RENEW_DELEGATION_TOKEN(2, BROKER, PLAIN, LIMITED, GENERAL),
  EXPIRE_DELEGATION_TOKEN(2, BROKER, PLAIN, LIMITED, GENERAL),
  DESCRIBE_DELEGATION_TOKEN(3, BROKER, PLAIN, LOOKED_UP, GENERAL),
  DELETE_GROUPS(3, BROKER, KEYED, LOOKED_UP, GENERAL),
  ELECT_LEADERS(2, BROKER, KEYED, LIMITED, GENERAL),
  INCREMENTAL_ALTER_CONFIGS(1, CONTROLLER_TOO, KEYED, LIMITED, GENERAL),
  ALTER_PARTITION_REASSIGNMENTS(1, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  LIST_PARTITION_REASSIGNMENTS(0, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  OFFSET_DELETE(0, BROKER, KEYED, LOOKED_UP, GENERAL),
  DESCRIBE_CLIENT_QUOTAS(1, BROKER, PLAIN, LOOKED_UP, GENERAL),
  ALTER_CLIENT_QUOTAS(1, BROKER, PLAIN, LIMITED, GENERAL),
  DESCRIBE_USER_SCRAM_CREDENTIALS(0, BROKER, PLAIN, LOOKED_UP, GENERAL),
  ALTER_USER_SCRAM_CREDENTIALS(0, BROKER, PLAIN, LIMITED, GENERAL),
  DESCRIBE_QUORUM(2, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  UPDATE_FEATURES(2, CONTROLLER_TOO, KEYED, LIMITED, GENERAL),
  DESCRIBE_CLUSTER(2, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  DESCRIBE_PRODUCERS(0, BROKER, KEYED, LIMITED, ResponseLimit.PRODUCERS),
  UNREGISTER_BROKER(0, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  UNREGISTER_CONTROLLER(0, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  DESCRIBE_TRANSACTIONS(0, BROKER, PLAIN, LOOKED_UP, ResponseLimit.TRANSACTIONS),
  LIST_TRANSACTIONS(2, BROKER, PLAIN, LIMITED, GENERAL),
  CONSUMER_GROUP_HEARTBEAT(1, BROKER, PLAIN, LIMITED, GENERAL),
  CONSUMER_GROUP_DESCRIBE(1, BROKER, PLAIN, LOOKED_UP, ResponseLimit.CONSUMER_GROUPS),
  GET_TELEMETRY_SUBSCRIPTIONS(0, TELEMETRY, PLAIN, LIMITED, GENERAL),
  PUSH_TELEMETRY(0, TELEMETRY, PLAIN, LIMITED, GENERAL),
  LIST_CONFIG_RESOURCES(1, BROKER, PLAIN, LIMITED, GENERAL),
  DESCRIBE_TOPIC_PARTITIONS(0, BROKER, PLAIN, LIMITED, GENERAL),
  SHARE_GROUP_HEARTBEAT(1, BROKER, PLAIN, LIMITED, GENERAL),
  SHARE_GROUP_DESCRIBE(1, BROKER, PLAIN, LOOKED_UP, ResponseLimit.SHARE_GROUPS),
  SHARE_FETCH(2, BROKER, KEYED, LIMITED, GENERAL),
  SHARE_ACKNOWLEDGE(2, BROKER, KEYED, LIMITED, GENERAL),
  ADD_RAFT_VOTER(1, CONTROLLER_TOO, KEYED, LIMITED, GENERAL),
  REMOVE_RAFT_VOTER(0, CONTROLLER_TOO, PLAIN, LIMITED, GENERAL),
  INITIALIZE_SHARE_GROUP_STATE(0, BROKER, PLAIN, LIMITED, GENERAL),
  READ_SHARE_GROUP_STATE(0, BROKER, PLAIN, LIMITED, GENERAL),
  WRITE_SHARE_GROUP_STATE(1, BROKER, PLAIN, LIMITED, GENERAL),
  DELETE_SHARE_GROUP_STATE(0, BROKER, PLAIN, LOOKED_UP, GENERAL),
  READ_SHARE_GROUP_STATE_SUMMARY(1, BROKER, PLAIN, LOOKED_UP, GENERAL),
  STREAMS_GROUP_HEARTBEAT(1, BROKER, PLAIN, LIMITED, GENERAL),
  STREAMS_GROUP_DESCRIBE(1, BROKER, PLAIN, LOOKED_UP, ResponseLimit.STREAMS_GROUPS),
  DESCRIBE_SHARE_GROUP_OFFSETS(1, BROKER, PLAIN, LOOKED_UP, ResponseLimit.SHARE_OFFSETS),
  ALTER_SHARE_GROUP_OFFSETS(0, BROKER, KEYED, LIMITED, GENERAL),
  DELETE_SHARE_GROUP_OFFSETS(0, BROKER, PLAIN, LOOKED_UP, GENERAL),
  STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE(0, BROKER, PLAIN, LIMITED, GENERAL);

  /** Selects the listeners that serve an API. */
  public enum Scope {
    /** Broker listeners serve the API. */
    BROKER,
    /** Broker listeners serve the API if a plugin or the HTTP port receives client metrics. */
    TELEMETRY,
    /** Controllers serve the API as well, for {@code --bootstrap-controller}. */
    CONTROLLER_TOO
  }

  /** Selects the maximum length of the lists in a request. */
  public enum Lists {
    /** The lists take linear time, and have the general limit. */
    PLAIN,
    /** The request or its response has keyed collections, which can take quadratic time to fill. */
    KEYED
  }

  /** Selects what happens to a request with a name that is too long. */
  public enum Names {
    /** The server rejects the request. */
    LIMITED,
    /** The API stores no name, so it may refer to long names that earlier releases stored. */
    LOOKED_UP,
    /** The handler rejects single topics: clients ignore a Metadata response without brokers. */
    BY_HANDLER
  }

  private static final Map<ApiKeys, ApiSpec> BY_KEY = byKey();

  private final Scope scope;
  private final Lists lists;
  private final Names names;
  private final ResponseLimit responseLimit;

  /** Null if the library lacks the API. */
  private final ApiKeys key;

  private final short maxVersion;

  ApiSpec(int version, Scope scope, Lists lists, Names names, ResponseLimit responseLimit) {
    this.key = keyNamed(name());
    this.maxVersion = (short) (key == null ? -1 : Math.min(version, key.latestVersion(false)));
    this.scope = scope;
    this.lists = lists;
    this.names = names;
    this.responseLimit = responseLimit;
  }

  private static ApiKeys keyNamed(String name) {
    try {
      return ApiKeys.valueOf(name);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private static Map<ApiKeys, ApiSpec> byKey() {
    Map<ApiKeys, ApiSpec> specs = new EnumMap<>(ApiKeys.class);
    for (ApiSpec spec : values()) {
      if (spec.isInLibrary()) {
        specs.put(spec.key, spec);
      }
    }
    return specs;
  }

  /** Returns the row of an API, or null if Milena doesn't implement the API. */
  public static ApiSpec of(ApiKeys key) {
    return BY_KEY.get(key);
  }

  /** Returns the APIs of these scopes, except ApiVersions, which the {@link ApiRegistry} adds. */
  public static Set<ApiKeys> keys(Set<Scope> scopes) {
    Set<ApiKeys> keys = EnumSet.noneOf(ApiKeys.class);
    for (ApiSpec spec : BY_KEY.values()) {
      if (spec != API_VERSIONS && scopes.contains(spec.scope) && spec.serves(spec.maxVersion)) {
        keys.add(spec.key);
      }
    }
    return keys;
  }

  /** Returns whether the kafka-clients on the class path has this API. */
  public boolean isInLibrary() {
    return key != null;
  }

  public ApiKeys key() {
    return key;
  }

  /** Returns the highest version that is served, or -1 if there is none. */
  public short maxVersion() {
    return maxVersion;
  }

  public boolean serves(short version) {
    return version >= key.oldestVersion() && version <= maxVersion;
  }

  public Lists lists() {
    return lists;
  }

  public Names names() {
    return names;
  }

  public ResponseLimit responseLimit() {
    return responseLimit;
  }
}
