package milena.common.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.config.types.Password;

/**
 * Holds a node's parsed and validated settings. Other packages use the nested records; records that
 * are needed only at startup are built on demand. {@link #withDynamic} applies dynamic changes.
 *
 * @param security by listener name, with that of the controllers on every node
 * @param layers the sources of the values
 */
public record BrokerConfig(
    int nodeId,
    Set<Role> roles,
    ListenersConfig listeners,
    Map<String, ListenerSecurity> security,
    QuorumConfig quorum,
    Directories directories,
    NetworkConfig network,
    Topics topics,
    Upkeep upkeep,
    GroupsConfig groups,
    Transactions transactions,
    TierConfig tier,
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

  /** What the listeners for clients demand; nothing on a node that is only a controller. */
  public Protection clientProtection() {
    return Protection.of(
        listeners.forClients().stream().map(each -> security.get(each.name())).toList());
  }

  public boolean isBroker() {
    return roles.contains(Role.BROKER);
  }

  public boolean isController() {
    return roles.contains(Role.CONTROLLER);
  }

  public Optional<String> rack() {
    return layers.optional("broker.rack");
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
   * @param cordoned those of {@code logs} that get no new replicas
   */
  public record Directories(List<Path> logs, Path metadata, List<Path> cordoned) {
    public Directories {
      logs = List.copyOf(logs);
      cordoned = List.copyOf(cordoned);
    }
  }

  /** Defaults of new topics, and whether topics may be created and deleted. */
  public record Topics(
      int partitions,
      short replicationFactor,
      boolean autoCreate,
      boolean deletable,
      long deletionGraceMs) {
    static Topics of(ConfigLayers layers) {
      return new Topics(
          layers.integer("num.partitions"),
          (short) layers.integer("default.replication.factor"),
          layers.flag("auto.create.topics.enable"),
          layers.flag("delete.topic.enable"),
          layers.wide("milena.deleted.topics.ms"));
    }
  }

  /** Maintenance of logs. */
  public record Upkeep(
      long retentionCheckMs,
      Checkpoints checkpoints,
      Cleaner cleaner,
      int producerExpiryMs,
      int producerExpiryCheckMs,
      long scanPeriodMs) {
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
          layers.integer("producer.id.expiration.check.interval.ms"),
          layers.wide("milena.scan.period.ms"));
    }
  }

  /** The intervals at which a directory's checkpoint files are written. */
  public record Checkpoints(int recoveryPointMs, int logStartMs, long highWatermarkMs) {}

  /** The log cleaner's settings, which all compactions of a broker share. */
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
      int fetchers,
      Fetching fetching,
      int socketTimeoutMs,
      int receiveBufferBytes) {}

  public Replication replication() {
    return new Replication(
        layers.wide("replica.lag.time.max.ms"),
        layers.integer("num.replica.fetchers"),
        Fetching.of(layers),
        layers.integer("replica.socket.timeout.ms"),
        layers.integerOr("replica.socket.receive.buffer.bytes", -1));
  }

  /** The fetches of followers. */
  public record Fetching(
      int partitionMaxBytes,
      int responseMaxBytes,
      int minBytes,
      int maxWaitMs,
      int backoffMs,
      int idleWaitMaxMs) {
    /** A follower's high watermark, and what it knows of remote storage, can be this old. */
    private static final int IDLE_WAIT_MAX_MS = 5_000;

    private static Fetching of(ConfigLayers layers) {
      int responseMaxBytes = layers.integer("replica.fetch.response.max.bytes");
      long timeoutMs =
          Math.min(
              layers.wide("replica.lag.time.max.ms"), layers.integer("replica.socket.timeout.ms"));
      return new Fetching(
          layers.integer("replica.fetch.max.bytes"),
          responseMaxBytes,
          Math.min(layers.integer("replica.fetch.min.bytes"), responseMaxBytes),
          layers.integer("replica.fetch.wait.max.ms"),
          layers.integer("replica.fetch.backoff.ms"),
          (int) Math.min(timeoutMs / 4, IDLE_WAIT_MAX_MS));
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
   * @param heartbeatMs empty unless it is set
   * @param startMs timeout for a node's whole start
   */
  public record Liveness(
      Optional<Long> heartbeatMs, int sessionMs, int registrationTimeoutMs, long startMs) {
    public static final int HEARTBEATS_PER_DETECTION = 6;
    private static final long USUAL_DETECTION_MS = 3_000;

    /**
     * The unit of all reactions to a fault that can lose no record. Only the replacement of a
     * silent leader waits for the whole session. Longer timeouts are meant for slower machines, so
     * they stretch this time too.
     */
    public long detectionMs() {
      long stretchedMs = Math.max(sessionMs / 3, HEARTBEATS_PER_DETECTION * heartbeatMs.orElse(0L));
      return Math.min(sessionMs, Math.max(USUAL_DETECTION_MS, stretchedMs));
    }
  }

  public boolean degradesBrokers() {
    return layers.flag(NodeSettings.DEGRADATION);
  }

  public Liveness liveness() {
    String heartbeat = "broker.heartbeat.interval.ms";
    return new Liveness(
        layers.given().containsKey(heartbeat)
            ? Optional.of((long) layers.integer(heartbeat))
            : Optional.empty(),
        layers.integer("broker.session.timeout.ms"),
        layers.integer("initial.broker.registration.timeout.ms"),
        layers.wide("server.max.startup.time.ms"));
  }

  /**
   * Transactions, their coordinators and their topic.
   *
   * @param abortCheckMs interval of looking for transactions past their timeout
   * @param idExpiryCheckMs interval of looking for transactional ids that are no longer used
   * @param verifiesPartitions whether a transaction's first records in a partition are verified
   *     with the coordinator. Newer clients rely on this step to add the partition, so it always
   *     happens for them
   * @param retryBackoffMs the maximum backoff while the coordinator is still completing the
   *     producer's last transaction
   * @param retryMaxMs how long the broker retries, and how long a request waits at the coordinator
   */
  public record Transactions(
      InternalTopic topic,
      int maxTimeoutMs,
      int idExpiryMs,
      int abortCheckMs,
      int idExpiryCheckMs,
      boolean verifiesPartitions,
      int retryBackoffMs,
      int retryMaxMs) {
    /** Matches the default request timeout of clients. */
    private static final int WRITE_TIMEOUT_MS = 30_000;

    static Transactions of(ConfigLayers layers) {
      return new Transactions(
          InternalTopic.of(
              layers, "transaction.state.log.", "transaction.state.log.", WRITE_TIMEOUT_MS),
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
   * @param pruneMs interval of deleting records that are no longer needed
   */
  public record ShareState(InternalTopic topic, int updatesPerSnapshot, int pruneMs) {}

  public ShareState shareState() {
    int writeTimeoutMs = layers.integer("share.coordinator.write.timeout.ms");
    return new ShareState(
        InternalTopic.of(
            layers, "share.coordinator.state.topic.", "share.coordinator.", writeTimeoutMs),
        layers.integer("share.coordinator.snapshot.update.records.per.snapshot"),
        layers.integer("share.coordinator.state.topic.prune.interval.ms"));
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
      Optional<Password> secret, long maxLifetimeMs, long renewalMs, long checkMs) {}

  public Tokens tokens() {
    return new Tokens(
        Optional.ofNullable((Password) layers.value("delegation.token.secret.key")),
        layers.wide("delegation.token.max.lifetime.ms"),
        layers.wide("delegation.token.expiry.time.ms"),
        layers.wide("delegation.token.expiry.check.interval.ms"));
  }

  public InternalTopic offsetsTopic() {
    return InternalTopic.of(
        layers, "offsets.topic.", "offsets.", layers.integer("offsets.commit.timeout.ms"));
  }

  /**
   * The internal topic in which a kind of coordinator stores its state.
   *
   * @param loadBufferBytes how much a coordinator reads at a time when it starts
   * @param writeTimeoutMs how long a write waits for the in-sync replicas
   */
  public record InternalTopic(
      int partitions,
      short replicationFactor,
      int segmentBytes,
      OptionalInt minInSyncReplicas,
      int loadBufferBytes,
      int writeTimeoutMs) {
    private static InternalTopic of(
        ConfigLayers layers, String topic, String coordinator, int writeTimeoutMs) {
      boolean hasMinIsr = BrokerSettings.find(topic + "min.isr") != null;
      return new InternalTopic(
          layers.integer(topic + "num.partitions"),
          (short) layers.integer(topic + "replication.factor"),
          layers.integer(topic + "segment.bytes"),
          hasMinIsr ? OptionalInt.of(layers.integer(topic + "min.isr")) : OptionalInt.empty(),
          layers.integer(coordinator + "load.buffer.size"),
          writeTimeoutMs);
    }
  }

  public BalancerConfig balancer() {
    return BalancerConfig.of(layers);
  }
}
