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

/** Counts what the groups of this node have stored: offsets and rebalances. Thread-safe. */
public final class GroupCounters implements Metrics.Source {
  private enum Count {
    COMMITTED("offset-commit-count", "Offsets that were committed."),
    REMOVED("offset-deletion-count", "Offsets that were deleted or have expired."),
    CLASSIC("group-completed-rebalance-count", "Rebalances of groups with the classic protocol."),
    CONSUMER("consumer-group-rebalance-count", "Rebalances of groups with the consumer protocol."),
    SHARE("share-group-rebalance-count", "Rebalances of share groups."),
    STREAMS("streams-group-rebalance-count", "Rebalances of streams groups.");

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
      counts.get(count).increment();
    }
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
