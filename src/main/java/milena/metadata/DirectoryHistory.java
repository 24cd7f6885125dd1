package milena.metadata;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Records which incarnation of its broker last used a log directory. A directory that was restored
 * from a snapshot names an older one than the controller last registered (KIP-966).
 *
 * @param brokerEpoch the last epoch that the directory has recorded; -1 if it has none
 * @param incarnations those that have used it since, and may have died before recording their epoch
 * @param original for a {@linkplain #showsCopy copy}, the history of its original; null if the node
 *     has evidence that the original has gone on
 * @param fsyncedTopics those whose replicas have all that the last run has acknowledged, even after
 *     a power loss
 * @param generation how far that run had come when the directory was last written; null if it has
 *     none
 */
public record DirectoryHistory(
    Uuid directory,
    long brokerEpoch,
    List<Uuid> incarnations,
    DirectoryHistory original,
    Set<Uuid> fsyncedTopics,
    Long generation) {
  public DirectoryHistory {
    incarnations = List.copyOf(incarnations);
    fsyncedTopics = Set.copyOf(fsyncedTopics);
  }

  public DirectoryHistory(Uuid directory, long brokerEpoch, List<Uuid> incarnations) {
    this(directory, brokerEpoch, incarnations, null, Set.of(), null);
  }

  public DirectoryHistory withFsynced(Set<Uuid> topics) {
    return new DirectoryHistory(directory, brokerEpoch, incarnations, original, topics, generation);
  }

  public DirectoryHistory withoutFsynced(Set<Uuid> topics) {
    return withFsynced(
        fsyncedTopics.stream().filter(each -> !topics.contains(each)).collect(Collectors.toSet()));
  }

  public boolean wasUsedBy(BrokerImage broker) {
    return brokerEpoch == broker.epoch() || incarnations.contains(broker.incarnation());
  }

  /** Whether it is an older copy of a directory that this incarnation used. */
  public boolean predates(BrokerImage broker) {
    return broker.directories().contains(directory) && hasMissed(broker);
  }

  /** Whether only incarnations before this one have used it. */
  public boolean hasMissed(BrokerImage broker) {
    return brokerEpoch >= 0 && brokerEpoch < broker.epoch() && !wasUsedBy(broker);
  }

  /** Whether it was copied during or after this incarnation's run, and so may be complete. */
  public boolean wasCopiedFrom(BrokerImage broker) {
    return original != null && original.wasUsedBy(broker);
  }

  /** Whether the broker itself has found the directory to be copied without a clean shutdown. */
  public boolean showsCopy() {
    return brokerEpoch == 0;
  }
}
