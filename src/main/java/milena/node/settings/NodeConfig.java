package milena.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import milena.common.Problems;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.LocalConfig;
import milena.common.config.QuorumConfig.Voter;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.mirror.MirrorSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node's parsed and validated settings.
 *
 * @param broker Kafka's settings
 * @param local the settings of this process
 * @param actors the settings of its actor system, under {@code milena}
 * @param initialUsers the SCRAM users of a new cluster
 * @param voters see {@link InitialVoters#of}
 * @param remoting the addresses of Akka's remoting
 * @param rest empty unless the node serves the schema registry
 * @param stopTimeout the timeout of a clean stop
 * @param schemaMaxBytes the limit of the schema registry's size
 * @param remarks logs warnings about the settings
 * @param problems the health report of the run with these settings
 */
public record NodeConfig(
    BrokerConfig broker,
    LocalConfig local,
    Config actors,
    List<ScramKeysSet> initialUsers,
    List<Voter> voters,
    Remoting remoting,
    Optional<RestSettings> rest,
    Duration stopTimeout,
    long schemaMaxBytes,
    SettingsWarnings remarks,
    Problems problems) {
  public static final String REQUIRE_ENCRYPTED_DISKS = "milena.require-encrypted-disks";
  private static final String JMX = "milena.jmx";
  private static final String SCHEMA_MAX_BYTES = "milena.schema.max-bytes";
  static final String REMOTE_PORT = "milena.remote.port";
  private static final String STOP_TIMEOUT = "milena.stop-timeout";
  private static final Logger LOG = LoggerFactory.getLogger(NodeConfig.class);

  /**
   * @throws StartFailure when the settings are wrong, contradict each other or aren't supported
   */
  public static NodeConfig of(Settings settings) {
    BrokerConfig.Parsed parsed = settings.parse();
    try {
      NodeConfig config = of(parsed.config(), settings);
      config.remarks().tell(parsed);
      settings.warnings().forEach(LOG::warn);
      return config;
    } catch (StartFailure e) {
      throw new StartFailure(settings.withoutSecrets(e.getMessage()));
    }
  }

  /**
   * The same without a line in the log.
   *
   * @throws StartFailure when Milena's own settings are wrong, or nothing says who votes
   */
  public static NodeConfig of(BrokerConfig broker, Settings settings) {
    List<Voter> voters = InitialVoters.of(broker);
    LocalConfig local = settings.local();
    HttpSettings.of(local)
        .ifPresent(http -> http.port().checkedAgainst(broker, HttpSettings.LISTENER));
    boolean servesRest = broker.isBroker() && !local.text(RestSettings.LISTENER).isEmpty();
    long schemaBytes = withUnit(settings, SCHEMA_MAX_BYTES, Config::getBytes);
    int remotePort = local.integer(REMOTE_PORT);
    return new NodeConfig(
        broker,
        local,
        settings.config(),
        InitialUsers.parse(local.text(InitialUsers.SETTING)),
        voters,
        Remoting.of(broker, voters, remotePort < 0 ? DefaultRemotingPort.PORT : remotePort),
        servesRest ? Optional.of(RestSettings.of(broker, local)) : Optional.empty(),
        withUnit(settings, STOP_TIMEOUT, Config::getDuration),
        schemaBytes == 0 ? Runtime.getRuntime().maxMemory() / 10 : schemaBytes,
        new SettingsWarnings(),
        new Problems(broker.nodeId()));
  }

  /** Parses a value that may have one of HOCON's units, such as {@code 30s} or {@code 64MiB}. */
  private static <T> T withUnit(
      Settings settings, String name, BiFunction<Config, String, T> read) {
    try {
      return read.apply(settings.config(), name);
    } catch (ConfigException e) {
      throw new StartFailure(e.getMessage(), e);
    }
  }

  NodeConfig withFreeRemotingPort() {
    return new NodeConfig(
        broker,
        local,
        actors,
        initialUsers,
        voters,
        Remoting.of(broker, voters, 0),
        rest,
        stopTimeout,
        schemaMaxBytes,
        remarks,
        problems);
  }

  /** The directory of the mirror sources' files; empty if mirroring is disabled. */
  public Optional<Path> mirrorSources() {
    return Optional.of(local.text(MirrorSource.DIRECTORY_SETTING))
        .filter(text -> !text.isBlank())
        .map(Path::of);
  }

  /** Whether JMX shows the node's metrics. */
  public boolean showsJmx() {
    return local.flag(JMX);
  }

  public Duration readinessTimeout() {
    return Duration.ofSeconds(local.integer("milena.readiness.timeout.seconds"));
  }

  /** This machine's host name. */
  public static String ownHost() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException e) {
      return "localhost";
    }
  }

  /** Without Milena's own settings, which may be secret. */
  @Override
  public String toString() {
    return "NodeConfig[broker=%s, remoting=%s]".formatted(broker, remoting);
  }
}
