package milena.common.config;

import static java.util.stream.Collectors.toUnmodifiableMap;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import milena.common.config.ListenersConfig.Listener;
import org.apache.kafka.common.config.types.Password;

/**
 * A node's settings, parsed and checked against one another. Other packages get the records inside.
 * {@link #withDynamic} returns the settings after a change at run time.
 *
 * @param security by listener name, with that of the controllers on every node
 * @param layers the sources of the values
 */
public record BrokerConfig(
    int nodeId,
    Set<Role> roles,
    Optional<String> rack,
    ListenersConfig listeners,
    Map<String, ListenerSecurity> security,
    QuorumConfig quorum,
    Directories directories,
    Network network,
    Topics topics,
    Upkeep upkeep,
    Replication replication,
    Liveness liveness,
    GroupsConfig groups,
    Offsets offsets,
    Transactions transactions,
    ShareState shareState,
    Tokens tokens,
    ConfigLayers layers) {

  public BrokerConfig {
    roles = Set.copyOf(roles);
    security = Map.copyOf(security);
  }

  public enum Role {
    BROKER,
    CONTROLLER
  }

  /**
   * A valid configuration.
   *
   * @param warnings one line each
   * @param idle settings that were changed and have no effect
   * @param ignored dynamic settings that are ignored, each with a warning
   */
  public record Parsed(
      BrokerConfig config, List<String> warnings, List<Setting> idle, List<Ignored> ignored) {}

  /** An invalid dynamic setting, and the reason. */
  public record Ignored(String name, String value, String why) {}

  /**
   * Parses a configuration.
   *
   * @param given as in a server.properties file
   * @throws SettingsException with a line for each error
   */
  public static Parsed parse(Map<String, String> given) {
    return BrokerConfigParser.start(given);
  }

  /** The same node with other dynamic settings; invalid ones are ignored. */
  public Parsed withDynamic(Map<String, String> ofCluster, Map<String, String> ofBroker) {
    return BrokerConfigParser.running(layers.with(ofCluster, ofBroker));
  }

  public boolean isBroker() {
    return roles.contains(Role.BROKER);
  }

  public boolean isController() {
    return roles.contains(Role.CONTROLLER);
  }

  /** The effective settings of a topic with these settings of its own. */
  public LogConfig logConfig(Map<String, String> ofTopic) {
    return LogConfig.of(ofTopic, layers);
  }

  /**
   * The data directories.
   *
   * @param logs each log directory once, in the given order
   * @param metadata the directory of the metadata log, by default one of {@code logs}
   */
  public record Directories(List<Path> logs, Path metadata) {
    public Directories {
      logs = List.copyOf(logs);
    }
  }

  /**
   * Settings of sockets, connections and requests.
   *
   * @param connectTimeoutMs for connections to other brokers
   */
  public record Network(
      Sockets sockets,
      Connections connections,
      Requests requests,
      int fetchMaxBytes,
      int fetchSessionSlots,
      int requestTimeoutMs,
      int connectTimeoutMs) {

    /** The default; healthy brokers accept connections sooner. */
    private static final int CONNECT_TIMEOUT_MS = 3000;

    static Network of(ConfigLayers layers, ListenersConfig listeners) {
      return new Network(
          Sockets.of(layers),
          Connections.of(layers, listeners),
          Requests.of(layers),
          layers.integer("fetch.max.bytes"),
          layers.integer("max.incremental.fetch.session.cache.slots"),
          layers.integer("request.timeout.ms"),
          layers.integerOr("socket.connection.setup.timeout.ms", CONNECT_TIMEOUT_MS));
    }
  }

  /**
   * The sockets of listeners.
   *
   * @param sendBufferBytes -1 for the system's, as the next
   * @param maxIdleMs after which a silent connection is closed; not positive for never
   */
  public record Sockets(int sendBufferBytes, int receiveBufferBytes, int backlog, long maxIdleMs) {
    /**
     * The default. If a client has a large receive window, the system would send MiB at once; they
     * would leave the processor's cache before they are read, which costs both ends half as much
     * again. With smaller buffers, clients with small windows need more refills.
     */
    private static final int SEND_BUFFER_BYTES = 768 << 10;

    private static Sockets of(ConfigLayers layers) {
      return new Sockets(
          layers.integerOr("socket.send.buffer.bytes", SEND_BUFFER_BYTES),
          layers.integer("socket.receive.buffer.bytes"),
          layers.integer("socket.listen.backlog.size"),
          layers.wide("connections.max.idle.ms"));
    }
  }

  /**
   * The most connections.
   *
   * @param max of all listeners together
   * @param maxPerIpOverrides by address or host name
   * @param maxCreationRate new connections a second on all listeners together
   * @param ofListeners the limits of each listener, by its name
   */
  public record Connections(
      int max,
      int maxPerIp,
      Map<String, Integer> maxPerIpOverrides,
      int maxCreationRate,
      Map<String, ListenerLimits> ofListeners) {
    private static Connections of(ConfigLayers layers, ListenersConfig listeners) {
      return new Connections(
          layers.integer("max.connections"),
          layers.integer("max.connections.per.ip"),
          BrokerConfigParser.counts(layers.text("max.connections.per.ip.overrides")),
          layers.integer("max.connection.creation.rate"),
          listeners.bound().stream()
              .map(Listener::name)
              .collect(toUnmodifiableMap(name -> name, name -> ListenerLimits.of(layers, name))));
    }
  }

  /**
   * The largest requests.
   *
   * @param maxQueuedBytes of all requests together; not positive if the node chooses
   */
  public record Requests(
      int maxBytes, long maxQueuedBytes, int maxDescribedPartitions, int telemetryMaxBytes) {
    private static Requests of(ConfigLayers layers) {
      return new Requests(
          layers.integer("socket.request.max.bytes"),
          layers.wide("queued.max.request.bytes"),
          layers.integer("max.request.partition.size.limit"),
          layers.integer("telemetry.max.bytes"));
    }
  }

  /**
   * A listener's connection limits; by default the broker's.
   *
   * @param maxCreationRate new connections a second
   */
  public record ListenerLimits(int maxConnections, int maxCreationRate) {
    private static ListenerLimits of(ConfigLayers layers, String listener) {
      return new ListenerLimits(
          layers.integer(listener, "max.connections"),
          layers.integer(listener, "max.connection.creation.rate"));
    }
  }

  /** Defaults of new topics, and whether topics may be created and deleted. */
  public record Topics(
      int partitions, short replicationFactor, boolean autoCreate, boolean deletable) {
    static Topics of(ConfigLayers layers) {
      return new Topics(
          layers.integer("num.partitions"),
          (short) layers.integer("default.replication.factor"),
          layers.flag("auto.create.topics.enable"),
          layers.flag("delete.topic.enable"));
    }
  }

  /** Maintenance of logs. */
  public record Upkeep(
      long retentionCheckMs,
      Checkpoints checkpoints,
      Cleaner cleaner,
      int producerExpiryMs,
      int producerExpiryCheckMs) {
    public static Upkeep of(ConfigLayers layers) {
      return new Upkeep(
          layers.wide("log.retention.check.interval.ms"),
          new Checkpoints(
              layers.integer("log.flush.offset.checkpoint.interval.ms"),
              layers.integer("log.flush.start.offset.checkpoint.interval.ms"),
              layers.wide("replica.high.watermark.checkpoint.interval.ms")),
          new Cleaner(
              layers.flag("log.cleaner.enable"),
              layers.integer("log.cleaner.threads"),
              layers.wide("log.cleaner.dedupe.buffer.size"),
              layers.real("log.cleaner.io.buffer.load.factor"),
              layers.real("log.cleaner.io.max.bytes.per.second"),
              layers.wide("log.cleaner.backoff.ms")),
          layers.integer("producer.id.expiration.ms"),
          layers.integer("producer.id.expiration.check.interval.ms"));
    }
  }

  /** The intervals at which a directory's checkpoint files are written. */
  public record Checkpoints(int recoveryPointMs, int logStartMs, long highWatermarkMs) {}

  /** What all compactions of a broker share. */
  public record Cleaner(
      boolean enabled,
      int threads,
      long bufferBytes,
      double loadFactor,
      double bytesPerSecond,
      long backoffMs) {}

  /** Followers, and their connections to leaders. */
  public record Replication(
      long maxLagMs,
      Fetching fetching,
      int socketTimeoutMs,
      int receiveBufferBytes,
      boolean rackAwareFetching) {
    static Replication of(ConfigLayers layers) {
      return new Replication(
          layers.wide("replica.lag.time.max.ms"),
          Fetching.of(layers),
          layers.integer("replica.socket.timeout.ms"),
          layers.integerOr("replica.socket.receive.buffer.bytes", -1),
          layers
              .optional("replica.selector.class")
              .filter(ReplicationSettings.RACK_AWARE::equals)
              .isPresent());
    }
  }

  /** The fetches of followers. */
  public record Fetching(
      int partitionMaxBytes, int responseMaxBytes, int minBytes, int maxWaitMs, int backoffMs) {
    private static Fetching of(ConfigLayers layers) {
      int responseMaxBytes = layers.integer("replica.fetch.response.max.bytes");
      return new Fetching(
          layers.integer("replica.fetch.max.bytes"),
          responseMaxBytes,
          Math.min(layers.integer("replica.fetch.min.bytes"), responseMaxBytes),
          layers.integer("replica.fetch.wait.max.ms"),
          layers.integer("replica.fetch.backoff.ms"));
    }
  }

  /** Interval of moving leadership back to the preferred replicas; empty for never. */
  public Optional<Duration> leaderBalance() {
    return layers.flag("auto.leader.rebalance.enable")
        ? Optional.of(Duration.ofSeconds(layers.wide("leader.imbalance.check.interval.seconds")))
        : Optional.empty();
  }

  /**
   * Heartbeats and sessions of brokers.
   *
   * @param startMs time limit for a node's whole start
   */
  public record Liveness(int heartbeatMs, int sessionMs, int registrationTimeoutMs, long startMs) {
    static Liveness of(ConfigLayers layers) {
      int session = layers.integer("broker.session.timeout.ms");
      int heartbeat = Math.min(layers.integer("broker.heartbeat.interval.ms"), session / 2);
      return new Liveness(
          Math.max(1, heartbeat),
          session,
          layers.integer("initial.broker.registration.timeout.ms"),
          layers.wide("server.max.startup.time.ms"));
    }
  }

  /** The topic of committed offsets. */
  public record Offsets(InternalTopic topic, int commitTimeoutMs, int loadBufferBytes) {

    static Offsets of(ConfigLayers layers) {
      return new Offsets(
          InternalTopic.of(layers, "offsets.topic.", OptionalInt.empty()),
          layers.integer("offsets.commit.timeout.ms"),
          layers.integer("offsets.load.buffer.size"));
    }
  }

  /**
   * Transactions, their coordinators and their topic.
   *
   * @param abortCheckMs interval of looking for transactions past their time-out
   * @param idExpiryCheckMs interval of looking for transactional ids that are no longer used
   * @param verifiesPartitions whether a transaction's first records in a partition wait for the
   *     coordinator's consent. Newer clients leave adding the partition to that, so that it always
   *     happens for them
   * @param retryBackoffMs the longest pause before a coordinator is asked again that is still
   *     ending the producer's last transaction
   * @param retryMaxMs for how long it is asked, and how long a request waits there
   */
  public record Transactions(
      InternalTopic topic,
      int loadBufferBytes,
      int maxTimeoutMs,
      int idExpiryMs,
      int abortCheckMs,
      int idExpiryCheckMs,
      boolean verifiesPartitions,
      int retryBackoffMs,
      int retryMaxMs) {
    static Transactions of(ConfigLayers layers) {
      int minIsr = layers.integer("transaction.state.log.min.isr");
      return new Transactions(
          InternalTopic.of(layers, "transaction.state.log.", OptionalInt.of(minIsr)),
          layers.integer("transaction.state.log.load.buffer.size"),
          layers.integer("transaction.max.timeout.ms"),
          layers.integer("transactional.id.expiration.ms"),
          layers.integer("transaction.abort.timed.out.transaction.cleanup.interval.ms"),
          layers.integer("transaction.remove.expired.transaction.cleanup.interval.ms"),
          layers.flag("transaction.partition.verification.enable"),
          layers.integer("add.partitions.to.txn.retry.backoff.ms"),
          layers.integer("add.partitions.to.txn.retry.backoff.max.ms"));
    }
  }

  /**
   * The share coordinator and its topic.
   *
   * @param updatesPerSnapshot how many changes of a state are stored before the whole state is
   * @param writeTimeoutMs how long a write waits for the in-sync replicas
   * @param pruneMs interval of deleting records that are no longer needed
   */
  public record ShareState(
      InternalTopic topic,
      int loadBufferBytes,
      int updatesPerSnapshot,
      int writeTimeoutMs,
      int pruneMs) {
    static ShareState of(ConfigLayers layers) {
      int minIsr = layers.integer("share.coordinator.state.topic.min.isr");
      return new ShareState(
          InternalTopic.of(layers, "share.coordinator.state.topic.", OptionalInt.of(minIsr)),
          layers.integer("share.coordinator.load.buffer.size"),
          layers.integer("share.coordinator.snapshot.update.records.per.snapshot"),
          layers.integer("share.coordinator.write.timeout.ms"),
          layers.integer("share.coordinator.state.topic.prune.interval.ms"));
    }
  }

  /**
   * Delegation tokens.
   *
   * @param secret empty if there are none
   * @param maxLifetimeMs after which they can't be renewed any longer
   * @param renewalMs after which they must be renewed
   * @param checkMs the interval for removing expired ones
   */
  public record Tokens(
      Optional<Password> secret, long maxLifetimeMs, long renewalMs, long checkMs) {
    static Tokens of(ConfigLayers layers) {
      return new Tokens(
          Optional.ofNullable((Password) layers.value("delegation.token.secret.key")),
          layers.wide("delegation.token.max.lifetime.ms"),
          layers.wide("delegation.token.expiry.time.ms"),
          layers.wide("delegation.token.expiry.check.interval.ms"));
    }
  }

  public record InternalTopic(
      int partitions, short replicationFactor, int segmentBytes, OptionalInt minInSyncReplicas) {
    private static InternalTopic of(ConfigLayers layers, String prefix, OptionalInt minIsr) {
      return new InternalTopic(
          layers.integer(prefix + "num.partitions"),
          (short) layers.integer(prefix + "replication.factor"),
          layers.integer(prefix + "segment.bytes"),
          minIsr);
    }
  }
}
