package milena.metadata;

import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Records which incarnation of its broker last used a log directory. A directory that was restored
 * from a snapshot names an older one than the controller last registered (KIP-966).
 *
 * @param brokerEpoch the last epoch that the directory has recorded; -1 if it has none
 * @param incarnations those that have used it since, and may have died before recording their epoch
 */
public record DirectoryHistory(Uuid directory, long brokerEpoch, List<Uuid> incarnations) {
  public DirectoryHistory {
    incarnations = List.copyOf(incarnations);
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

  /** Whether the broker itself has found the directory to be a copy of a running broker's. */
  public boolean showsCopy() {
    return brokerEpoch == 0;
  }
}
