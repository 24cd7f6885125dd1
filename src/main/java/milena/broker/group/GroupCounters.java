package milena.broker.group;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.MembershipStored;
import milena.group.message.GroupEvent.OffsetPending;
import milena.group.message.GroupEvent.OffsetRemoved;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.message.GroupType;
import milena.group.modern.ModernEvent.EpochStored;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/**
 * Counts what the groups of this node have stored: offsets, rebalances and descriptions.
 * Thread-safe.
 */
public final class GroupCounters implements Metrics.Source {
  private static final String DESCRIPTION = "streams-group-topology-description-";

  enum Count {
    COMMITTED("offset-commit-count", "Offsets that were committed."),
    REMOVED("offset-deletion-count", "Offsets that were deleted or have expired."),
    CLASSIC("group-completed-rebalance-count", "Rebalances of groups with the classic protocol."),
    CONSUMER("consumer-group-rebalance-count", "Rebalances of groups with the consumer protocol."),
    SHARE("share-group-rebalance-count", "Rebalances of share groups."),
    STREAMS("streams-group-rebalance-count", "Rebalances of streams groups."),
    SET(DESCRIPTION + "set-success-count", "Topology descriptions that were stored."),
    NOT_SET(DESCRIPTION + "set-error-count", "Topology descriptions that couldn't be stored."),
    GOT(DESCRIPTION + "get-success-count", "Topology descriptions that were read."),
    NOT_GOT(DESCRIPTION + "get-error-count", "Topology descriptions that couldn't be read."),
    DELETED(DESCRIPTION + "delete-success-count", "Topology descriptions that the plugin deleted."),
    NOT_DELETED(
        DESCRIPTION + "delete-error-count",
        "Topology descriptions that the plugin couldn't delete."),
    CLEANED(DESCRIPTION + "cleanup-cycle-count", "Searches for descriptions of expired groups."),
    EXPIRED(DESCRIPTION + "cleanup-eligible-count", "Descriptions that these searches have found.");

    private final Family family;

    Count(String name, String help) {
      this.family = GroupGauges.attribute(Kind.COUNTER, name, help);
    }
  }

  private final Map<Count, LongAdder> counts = new EnumMap<>(Count.class);

  public GroupCounters() {
    for (Count count : Count.values()) {
      counts.put(count, new LongAdder());
    }
  }

  /** An event was stored. */
  void add(GroupEvent event) {
    Count count = countOf(event);
    if (count != null) {
      add(count);
    }
  }

  void add(Count count) {
    counts.get(count).increment();
  }

  private static Count countOf(GroupEvent event) {
    if (event instanceof OffsetStored || event instanceof OffsetPending) {
      return Count.COMMITTED;
    } else if (event instanceof OffsetRemoved) {
      return Count.REMOVED;
    }
    boolean isRebalance =
        event instanceof MembershipStored stored && !stored.metadata().members().isEmpty()
            || event instanceof EpochStored && !event.isRemoval();
    return isRebalance ? rebalancesOf(event.type()) : null;
  }

  private static Count rebalancesOf(GroupType type) {
    return switch (type) {
      case CLASSIC -> Count.CLASSIC;
      case CONSUMER -> Count.CONSUMER;
      case SHARE -> Count.SHARE;
      case STREAMS -> Count.STREAMS;
    };
  }

  @Override
  public void read(Samples samples) {
    counts.forEach((count, number) -> samples.add(count.family, number.sum()));
  }
}
