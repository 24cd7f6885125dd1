package milena.streams.engine;

import akka.Done;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import milena.streams.ConsumerMessage;
import milena.streams.ConsumerMessage.Committable;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks the sources of a transactional sink, and their offsets in the current transaction. It is
 * owned by the sink's actor.
 */
final class TransactionSources {
  /** The actor that owns this object. It admits a waiting element again after each task. */
  interface Owner extends SerialExecutor {
    /** Commits the open transaction, since a source's group rebalances. */
    void commit();
  }

  /** The decision on an element. */
  enum Admission {
    TAKE,
    /** Other members of the group process its records. */
    SKIP,
    /** Wait until the sources have granted their leases. */
    WAIT
  }

  private final Owner owner;
  private final Map<OffsetKeeper, Source> sources = new HashMap<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  TransactionSources(Owner owner) {
    this.owner = owner;
  }

  private final class Source implements SourceLeases.Holder {
    private final SessionOffsets session;
    private final Map<TopicPartition, Position> offsets = new HashMap<>();
    private Predicate<Position> isCurrent;
    private boolean isRequested;
    private boolean isRecalled;

    Source(SessionOffsets session) {
      this.session = session;
    }

    /** Whether the sink may take the source's records; otherwise requests the lease. */
    boolean isLeased() {
      requestLease();
      return isCurrent != null;
    }

    void requestLease() {
      if (!isRequested) {
        isRequested = true;
        session.lease(this);
      }
    }

    void giveBackIfRecalled() {
      if (isRecalled && offsets.isEmpty()) {
        isRecalled = false;
        isRequested = false;
        isCurrent = null;
        session.giveBack(this, false);
      }
    }

    @Override
    public void granted(Predicate<Position> isCurrentNow) {
      owner.then(() -> isCurrent = isCurrentNow);
    }

    @Override
    public void recalled() {
      owner.then(
          () -> {
            // A repeated recall may arrive after the lease was returned.
            isRecalled = isCurrent != null;
            giveBackIfRecalled();
            if (isRecalled) {
              owner.commit();
            }
          });
    }
  }

  /**
   * Adds an element's offsets to the transaction if its records still belong to their sources.
   *
   * @throws CommitFailedException when only some of them do, so that the element can neither be
   *     written nor skipped
   */
  Admission admit(Committable committable) {
    Map<OffsetKeeper, List<Position>> offsets = ConsumerMessage.positions(committable);
    boolean isLeased = true;
    int current = 0;
    int lost = 0;
    for (Map.Entry<OffsetKeeper, List<Position>> each : offsets.entrySet()) {
      Source source = sourceOf(each.getKey(), each.getValue());
      if (!source.isLeased()) {
        isLeased = false;
      } else {
        int kept = (int) each.getValue().stream().filter(source.isCurrent).count();
        current += kept;
        lost += each.getValue().size() - kept;
      }
    }
    if (!isLeased) {
      return Admission.WAIT;
    }
    if (lost > 0 && current > 0) {
      throw new CommitFailedException(
          "The group has given some of the records in one element to another member");
    }
    if (lost > 0) {
      return Admission.SKIP;
    }
    offsets.forEach(
        (keeper, positions) ->
            positions.forEach(
                each ->
                    sources.get(keeper).offsets.merge(each.partition(), each, Position::later)));
    return Admission.TAKE;
  }

  /** Lets the sources of an element that has to wait know that a sink will commit its offsets. */
  void requestLeases(Committable committable) {
    ConsumerMessage.positions(committable)
        .forEach((keeper, positions) -> sourceOf(keeper, positions).requestLease());
  }

  private Source sourceOf(OffsetKeeper keeper, List<Position> positions) {
    if (!(keeper instanceof SessionOffsets session)) {
      throw new IllegalArgumentException("The offsets are not from a source of milena.streams");
    }
    Source source = sources.get(session);
    if (source == null) {
      source = new Source(session);
      sources.put(session, source);
      session.onFirstOffset(positions.get(0), closed);
    }
    return source;
  }

  /** Whether the transaction has offsets. */
  boolean haveOffsets() {
    return sources.values().stream().anyMatch(each -> !each.offsets.isEmpty());
  }

  /** Adds all offsets to the transaction. The sources stop trying after the timeout. */
  CompletableFuture<Void> addOffsets(OpenTransaction to, long timeoutMs) {
    List<CompletableFuture<Done>> added = new ArrayList<>();
    for (Source each : sources.values()) {
      if (!each.offsets.isEmpty()) {
        added.add(each.session.add(List.copyOf(each.offsets.values()), to, timeoutMs));
      }
    }
    return CompletableFuture.allOf(added.toArray(CompletableFuture[]::new));
  }

  /** The transaction is committed. */
  void ended() {
    for (Source each : sources.values()) {
      each.offsets.values().forEach(each.session::onCommittedInTransaction);
      each.offsets.clear();
    }
    sources.values().removeIf(each -> each.session.isClosed());
    sources.values().forEach(Source::giveBackIfRecalled);
  }

  /** Gives all leases back when the sink ends. */
  void close() {
    closed.complete(null);
    sources.values().forEach(each -> each.session.giveBack(each, true));
  }
}
