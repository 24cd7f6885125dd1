package milena.broker.share.delivery;

import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import milena.share.delivery.Acknowledgement;
import milena.share.delivery.AcquireRequest;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives other threads access to a {@link ShareLeader}. It tracks the pending requests, and fails
 * them all when the actor stops.
 */
public final class ShareHandle {
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();
  private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();
  private final TopicPartition partition;
  private final ActorRef<ShareLeader.Command> leader;
  private volatile ShareView view = ShareView.LOADING;
  private volatile Errors end;

  ShareHandle(
      TopicPartition partition, Function<ShareHandle, ActorRef<ShareLeader.Command>> start) {
    this.partition = partition;
    this.leader = start.apply(this);
  }

  TopicPartition partition() {
    return partition;
  }

  /** The newest published view; never null. */
  public ShareView view() {
    return view;
  }

  /** Why the actor has ended; null while it runs. */
  public Errors end() {
    return end;
  }

  /** Calls {@code watcher} after each change of the view, and at the end. It must not block. */
  void watch(Runnable watcher) {
    watchers.add(watcher);
  }

  public void unwatch(Runnable watcher) {
    watchers.remove(watcher);
  }

  /**
   * Acquires records. The caller closes what it gets.
   *
   * @param maxBytes only a single batch may be larger
   * @param decryptedMax the same bound for records that must be decrypted. The leader asks it on
   *     its own thread, with their size, just before it decrypts them
   */
  public CompletableFuture<Delivery> fetch(
      AcquireRequest demand, int maxBytes, IntUnaryOperator decryptedMax) {
    return ask(reply -> new ShareLeader.Fetch(demand, maxBytes, decryptedMax, reply));
  }

  /** Takes acknowledgements, and responds when they are stored. */
  public CompletableFuture<Errors> acknowledge(String member, List<Acknowledgement> all) {
    return ask(reply -> new ShareLeader.Acknowledge(member, all, reply));
  }

  void release(String member, boolean isLast) {
    leader.tell(new ShareLeader.Release(member, isLast));
  }

  private <R> CompletableFuture<R> ask(Function<CompletableFuture<R>, ShareLeader.Command> ask) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    pending.add(reply);
    reply.whenComplete((response, failure) -> pending.remove(reply));
    leader.tell(ask.apply(reply));
    if (end != null) {
      reply.completeExceptionally(end.exception());
    }
    return reply;
  }

  boolean isWatched() {
    return !watchers.isEmpty();
  }

  // Called by the actor ---------------------------------------------------------------------

  void publish(ShareView now) {
    if (!now.equals(view)) {
      view = now;
      watchers.forEach(Runnable::run);
    }
  }

  void end(Errors why) {
    end = why;
    pending.forEach(reply -> reply.completeExceptionally(why.exception()));
    watchers.forEach(Runnable::run);
  }
}
