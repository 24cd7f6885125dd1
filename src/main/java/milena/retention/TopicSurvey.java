package milena.retention;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import milena.common.config.ConfigLayers.SourcedValue;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * Looks up the settings and the stored records of a cluster's topics. The methods block, and throw
 * a {@code KafkaException} if a partition has no leader or a broker doesn't respond.
 */
public interface TopicSurvey {
  /** A setting as DescribeConfigs returns it. */
  record Effective(String value, ConfigSource source, List<SourcedValue> synonyms) {}

  /** The names of all topics, also the internal ones. */
  Collection<String> topics();

  /** The ids of the running brokers. */
  Collection<Integer> brokers();

  /** The settings of each resource by its name, without unknown and forbidden resources. */
  Map<String, Map<String, Effective>> settings(List<ConfigResource> resources);

  /** The number of offsets, which is an upper limit of the records. */
  long records(String topic);

  /** The number of offsets before each partition's first record of at least this timestamp. */
  long recordsBefore(String topic, long timestampMs);

  /** The number of offsets that only remote storage has. */
  long remoteOnlyRecords(String topic);

  long largestPartitionBytes(String topic);
}
