package milena.backup.restore;

import java.util.List;
import java.util.Map;
import milena.common.config.LogConfig;
import milena.metadata.PartitionImage;
import milena.tiering.core.StoredLog;
import milena.tiering.core.TieredPartition;
import org.apache.kafka.common.Uuid;

/**
 * Describes a topic as found in remote storage.
 *
 * @param partitions as the metadata had them; remote storage may have more
 * @param logs one for each partition
 * @param isYounger whether the topic, or its tiering, came after the copy of the metadata
 */
record StoredTopic(
    String name,
    Uuid id,
    Map<String, String> settings,
    List<PartitionImage> partitions,
    List<StoredLog> logs,
    boolean isYounger) {

  boolean isTiered() {
    return LogConfig.Tiering.isOn(settings);
  }

  TieredPartition partition(int index) {
    return new TieredPartition(name, id, index);
  }

  /** The segments of each partition, oldest first. */
  List<List<KeptRetention.Segment>> segments() {
    return logs.stream()
        .map(
            log ->
                log.links().stream()
                    .map(link -> link.segment())
                    .distinct()
                    .map(each -> new KeptRetention.Segment(each.logBytes(), each.newestMs()))
                    .toList())
        .toList();
  }

  /** The largest timestamp of its records; -1 if it has none. */
  long newestMs() {
    return logs.stream().mapToLong(StoredLog::newestMs).max().orElse(-1);
  }
}
