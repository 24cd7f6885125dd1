package milena.metadata;

import java.util.List;
import milena.common.ValidationConfig;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Lists the versions of Milena's metadata format. Each commit and snapshot is written with the
 * oldest version that can hold it, and a node rejects a version newer than its {@link #LATEST}.
 * Nodes also announce their latest version to show their release, so not every number has events of
 * its own. These numbers are unrelated to the levels of Kafka's {@code metadata.version} feature.
 */
public final class FormatVersion {
  /** Added partition reassignments. A node that announces no version reads this one. */
  public static final int OLDEST = 2;

  /** Added the {@link SecurityEvent}s and their commands, and transactions. */
  public static final int WITH_SECURITY = 3;

  /** Added dead-letter topics, and address ranges in ACLs. */
  public static final int WITH_KAFKA_4_4 = 6;

  /** Added encrypted batches. */
  public static final int WITH_ENCRYPTION = 7;

  /** Added tiered storage. */
  public static final int WITH_TIERING = 8;

  /** Added the checks of replicas, remote segments and keys against the data, but no events. */
  public static final int WITH_DATA_CHECKS = 9;

  /** Added mirrors, in the same release as the data checks. */
  public static final int WITH_MIRRORS = 9;

  /** Added the schema registry, in the same release. */
  public static final int WITH_SCHEMAS = 9;

  /**
   * Added {@link BrokerEvent.DegradationsReplaced}, and leaders that keep such replicas out of the
   * ISR.
   */
  public static final int WITH_DEGRADATION = 11;

  /** Added leaders that send a {@link Leadership} on request, but no events. */
  public static final int WITH_HANDOVERS = 12;

  /** Added delayed topics, in the same release. */
  public static final int WITH_DELAYS = 12;

  /** The latest version that release 0.7 reads. Nodes that read less can't run beside this one. */
  public static final int OF_PREVIOUS_RELEASE = 12;

  /** The latest version that this release reads. It adds no events, and shows release 0.8. */
  public static final int LATEST = 13;

  private FormatVersion() {}

  /** The oldest version that can hold all these events. */
  public static int of(List<MetadataEvent> events) {
    int version = OLDEST;
    for (MetadataEvent event : events) {
      version = Math.max(version, of(event));
    }
    return version;
  }

  private static int of(MetadataEvent event) {
    if (event instanceof ClusterEvent.ConfigsReplaced replaced) {
      if (replaced.resource().type() == ConfigResource.Type.TOPIC
          && replaced.settings().keySet().stream()
              .anyMatch(name -> name.startsWith(ValidationConfig.PREFIX))) {
        return WITH_SCHEMAS;
      }
      return TieredTopics.isTiered(replaced.resource(), replaced.settings())
          ? WITH_TIERING
          : HiddenConfig.Flag.versionOf(replaced);
    }
    if (event instanceof BrokerEvent.DegradationsReplaced) {
      return WITH_DEGRADATION;
    }
    return event instanceof SecurityEvent ? WITH_SECURITY : OLDEST;
  }
}
