package milena.broker.group;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.broker.logging.DecisionLog;
import milena.group.streams.DescriptionStore;

/**
 * Keeps topology descriptions in memory on a node without a plugin. At the size limit, it evicts
 * the least recently used ones. Their groups notice that at the next read, and request them again.
 */
final class DescriptionsInMemory implements DescriptionStore {
  static final int EACH_BYTES_MAX = 1 << 20;
  static final int ALL_BYTES_MAX = 32 << 20;

  /** About what the heap needs for an entry, besides its id's characters and its description. */
  private static final int ENTRY_BYTES = 128;

  private final Map<String, byte[]> byGroup = new LinkedHashMap<>(16, 0.75f, true);
  private int usedBytes;

  @Override
  public synchronized CompletionStage<Failure> set(
      String groupId, int topologyEpoch, byte[] description) {
    if (description.length > EACH_BYTES_MAX) {
      return completedFuture(
          new Failure(
              true, "Without a plugin, a description may have " + EACH_BYTES_MAX + " bytes."));
    }
    usedBytes += bytes(groupId, description) - bytes(groupId, byGroup.put(groupId, description));
    while (usedBytes > ALL_BYTES_MAX) {
      String oldest = byGroup.keySet().iterator().next();
      DecisionLog.EVICTED_TOPOLOGIES.log(
          "Evicted the topology description of group {}: all descriptions together exceed {} bytes.",
          oldest,
          ALL_BYTES_MAX);
      delete(oldest);
    }
    return completedFuture(null);
  }

  @Override
  public synchronized CompletionStage<byte[]> get(String groupId, int topologyEpoch) {
    return completedFuture(byGroup.get(groupId));
  }

  @Override
  public synchronized CompletionStage<Void> delete(String groupId) {
    usedBytes -= bytes(groupId, byGroup.remove(groupId));
    return completedFuture(null);
  }

  private static int bytes(String groupId, byte[] description) {
    return description == null ? 0 : ENTRY_BYTES + 2 * groupId.length() + description.length;
  }
}
