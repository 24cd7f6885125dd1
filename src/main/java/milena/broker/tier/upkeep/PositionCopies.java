package milena.broker.tier.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import milena.log.LogView;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import milena.store.ObjectStore;
import milena.tier.TieredPartition;
import milena.tier.upkeep.WholeCopy;
import org.apache.kafka.common.internals.Topic;

/**
 * Copies the partitions of the internal topics that hold the groups' positions, each as a whole.
 * The states of transactions aren't copied: they are about records that a restore doesn't have. For
 * one thread, which may block.
 */
public final class PositionCopies {
  private static final List<String> TOPICS =
      List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.SHARE_GROUP_STATE_TOPIC_NAME);

  private final ObjectStore objects;
  private final LongSupplier wallMs;

  /** The newest copies that this node knows of, so that an idle partition costs no request. */
  private final Map<TieredPartition, WholeCopy> known = new HashMap<>();

  PositionCopies(ObjectStore objects, LongSupplier wallMs) {
    this.objects = objects;
    this.wallMs = wallMs;
  }

  /** The partitions that are copied, whoever leads them. */
  public static List<TieredPartition> all(ClusterImage image) {
    List<TieredPartition> all = new ArrayList<>();
    for (String name : TOPICS) {
      TopicImage topic = image.topic(name);
      for (int index = 0; topic != null && index < topic.partitions().size(); index++) {
        all.add(new TieredPartition(name, topic.id(), index));
      }
    }
    return all;
  }

  /**
   * Copies a partition's committed records, unless the store has them. Offsets of open transactions
   * are among them, so that a hanging one stops no copy; a restore leaves them out.
   */
  void copy(ClusterImage image, TieredPartition partition, LogView log, long highWatermark)
      throws IOException {
    int owner = StoredImage.owner(image).number();
    int epoch = Math.max(0, log.epochOfOffset(highWatermark - 1));
    Predicate<WholeCopy> isEnough = copy -> copy.compareTo(owner, epoch, highWatermark) >= 0;
    if (highWatermark == 0 || known.containsKey(partition) && isEnough.test(known.get(partition))) {
      return;
    }
    ClusterFolder cluster = new ClusterFolder(objects, image.clusterId().orElseThrow());
    String folder = cluster.of(partition);
    Map<String, Long> sizes = objects.sizes(folder);
    List<String> names = ClusterFolder.intact(sizes);
    WholeCopy newest = WholeCopy.among(names).stream().findFirst().filter(isEnough).orElse(null);
    if (newest == null) {
      try (CommittedBatches batches = new CommittedBatches()) {
        batches.take(log, highWatermark);
        int bytes = (int) batches.sizeInBytes();
        newest = new WholeCopy(owner, epoch, highWatermark, wallMs.getAsLong(), bytes);
        cluster.add(folder, sizes, newest, batches);
      }
    }
    known.put(partition, newest);
  }
}
