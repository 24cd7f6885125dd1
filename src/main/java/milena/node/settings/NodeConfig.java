package milena.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import milena.common.Problems;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.QuorumConfig.Voter;
import milena.encryption.runtime.KeySettings;
import milena.metadata.SecurityEvent.ScramKeysSet;
import milena.metadata.mirror.MirrorSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node's parsed and validated settings.
 *
 * @param broker Kafka's settings
 * @param own the settings under {@code milena}, with defaults
 * @param initialUsers the SCRAM users of a new cluster
 * @param voters see {@link InitialVoters#of}
 * @param remoting the addresses of Akka's remoting
 * @param keys where the keys of encrypted topics come from
 * @param rest empty unless the node serves the schema registry
 * @param stopTimeout the timeout of a clean stop
 * @param remarks logs warnings about the settings
 * @param problems the health report of the run with these settings
 */
public record NodeConfig(
    BrokerConfig broker,
    Config own,
    List<ScramKeysSet> initialUsers,
    List<Voter> voters,
    Remoting remoting,
    KeySettings keys,
    Optional<RestSettings> rest,
    Duration stopTimeout,
    SettingsWarnings remarks,
    Problems problems) {
  public static final String REQUIRE_ENCRYPTED_DISKS = "milena.require-encrypted-disks";
  private static final String JMX = "milena.jmx";
  private static final String SCHEMA_MAX_BYTES = "milena.schema.max-bytes";
  private static final String REMOTE_PORT = "milena.remote.port";
  private static final Logger LOG = LoggerFactory.getLogger(NodeConfig.class);

  /**
   * @throws StartFailure when the settings are wrong, contradict each other or aren't supported
   */
  public static NodeConfig of(Settings settings) {
    BrokerConfig.Parsed parsed = settings.parse();
    try {
      NodeConfig config = of(parsed.config(), settings.config());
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
  public static NodeConfig of(BrokerConfig broker, Config own) {
    List<Voter> voters = InitialVoters.of(broker);
    HttpSettings.of(own);
    try {
      own.getBoolean(JMX);
      own.getMemorySize(SCHEMA_MAX_BYTES);
      own.getString(MirrorSource.DIRECTORY_SETTING);
      own.getBoolean(REQUIRE_ENCRYPTED_DISKS);
      int remotePort = own.getInt(REMOTE_PORT);
      if (remotePort < 0 || remotePort > 65535) {
        throw new StartFailure(REMOTE_PORT + ": there is no port " + remotePort + ".");
      }
      boolean servesRest = broker.isBroker() && !own.getString(RestSettings.LISTENER).isEmpty();
      return new NodeConfig(
          broker,
          own,
          InitialUsers.parse(own.getString(InitialUsers.SETTING)),
          voters,
          Remoting.of(broker, voters, remotePort),
          new KeySettings(own, broker.layers().given()),
          servesRest ? Optional.of(RestSettings.of(broker, own)) : Optional.empty(),
          own.getDuration("milena.stop-timeout"),
          new SettingsWarnings(),
          new Problems(broker.nodeId()));
    } catch (ConfigException e) {
      throw new StartFailure(e.getMessage(), e);
    }
  }

  /** The directory of the mirror sources' files; empty if mirroring is disabled. */
  public Optional<Path> mirrorSources() {
    return Optional.of(own.getString(MirrorSource.DIRECTORY_SETTING))
        .filter(text -> !text.isBlank())
        .map(Path::of);
  }

  /** Whether JMX shows the node's metrics. */
  public boolean showsJmx() {
    return own.getBoolean(JMX);
  }

  /** The limit of the schema registry's size. */
  public long schemaMaxBytes() {
    long bytes = own.getBytes(SCHEMA_MAX_BYTES);
    return bytes == 0 ? Runtime.getRuntime().maxMemory() / 10 : bytes;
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
