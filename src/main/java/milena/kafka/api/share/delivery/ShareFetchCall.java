package milena.kafka.api.share.delivery;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntUnaryOperator;
import milena.broker.share.delivery.Delivery;
import milena.common.TopicIdPartition;
import milena.kafka.api.data.DecryptedBytes;
import milena.share.delivery.AcquireRequest;
import org.apache.kafka.common.protocol.Errors;

/**
 * Acquires the records for one ShareFetch request. It asks the leaders of its partitions in turn.
 * If they have too little, it waits until one of them changes or its partition has new records, or
 * until the request's time is up.
 *
 * <p>The call runs on the connection's event loop; partitions and leaders only wake it.
 */
final class ShareFetchCall extends CompletableFuture<Map<TopicIdPartition, ShareFetchCall.Result>> {
  /**
   * The result for one partition.
   *
   * @param delivery null for an error
   */
  record Result(Errors error, Delivery delivery) {}

  /**
   * The request's parameters.
   *
   * @param recordsMax the number of records that the client wants in all
   */
  record Params(int minBytes, int maxBytes, int recordsMax, boolean wholeBatches, int batchSize) {}

  private final ShareFetchSources sources;
  private final ScheduledExecutorService eventLoop;
  private final ShareSession session;
  private final Params params;
  private final CompletionStage<?> acknowledged;
  private final Map<TopicIdPartition, Result> results = new LinkedHashMap<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private Future<?> timeout;
  private int bytes;
  private int decryptedBytes;
  private int records;
  private boolean isAsking;
  private boolean hasChanged; // while it was asking
  private boolean isDue; // respond with whatever there is

  /**
   * @param acknowledged the response waits for this, too
   */
  ShareFetchCall(
      ShareFetchSources sources,
      ShareSession session,
      Params params,
      CompletionStage<?> acknowledged) {
    this.sources = sources;
    this.eventLoop = sources.context().connection().eventLoop();
    this.session = session;
    this.params = params;
    this.acknowledged = acknowledged;
  }

  ShareFetchCall start(List<TopicIdPartition> partitions, long maxWaitMs) {
    if (partitions.isEmpty() || params.recordsMax() <= 0 || params.maxBytes() <= 0) {
      complete(results);
      return this;
    }
    session.onEnd(this::wake);
    sources.open(partitions, this::wake);
    long waitNanos =
        TimeUnit.MILLISECONDS.toNanos(maxWaitMs)
            - (System.nanoTime() - sources.context().receivedNanos());
    if (waitNanos <= 0) {
      isDue = true;
    } else {
      timeout = eventLoop.schedule(this::onTimeout, waitNanos, TimeUnit.NANOSECONDS);
    }
    attempt();
    return this;
  }

  String groupId() {
    return session.key.groupId();
  }

  private void onTimeout() {
    isDue = true;
    attempt();
  }

  /** Asks the leaders that have records, if there is enough. */
  private void attempt() {
    if (isAsking) {
      hasChanged = true;
      return;
    }
    if (isDone()) {
      return;
    }
    if (session.hasEnded()) {
      finish();
      return;
    }
    hasChanged = false;
    List<ShareFetchSources.Source> ready = sources.ready();
    boolean isUrgent = isDue || sources.hasUrgentError();
    if (!isUrgent && (ready.isEmpty() || !isEnough(ready))) {
      return;
    }
    // A client that has used up its quota must not acquire what it doesn't get.
    if (!ready.isEmpty() && !sources.takeQuota(0)) {
      finish();
      return;
    }
    isAsking = true;
    ask(ready, 0);
  }

  private boolean isEnough(List<ShareFetchSources.Source> ready) {
    long available = 0;
    for (ShareFetchSources.Source source : ready) {
      if (available >= params.minBytes()) {
        break;
      }
      available += params.minBytes() <= 1 ? 1 : source.bytes(params.maxBytes());
    }
    return available >= params.minBytes();
  }

  private void ask(List<ShareFetchSources.Source> ready, int next) {
    int left = params.maxBytes() - bytes;
    int wanted = params.recordsMax() - records;
    boolean isFull = decryptedBytes > 0 && decryptedBytes >= DecryptedBytes.max(sources.context());
    if (next == ready.size() || isFull || left <= 0 || wanted <= 0 || session.hasEnded()) {
      requested();
      return;
    }
    ShareFetchSources.Source source = ready.get(next);
    AcquireRequest demand =
        new AcquireRequest(session.key.member(), wanted, params.wholeBatches(), params.batchSize());
    int leadersLeft = ready.size() - next;
    CompletableFuture<Void> freed = new CompletableFuture<>();
    source
        .leader()
        .fetch(demand, left / leadersLeft, decryptedMax(leadersLeft, freed))
        .whenComplete(
            (delivery, failure) -> {
              if (delivery == null || delivery.records() == null) {
                freed.complete(null);
              } else {
                runAfterBoth(acknowledged, () -> freed.complete(null));
              }
              Runnable goOn =
                  () -> {
                    onResponse(source, delivery, failure);
                    ask(ready, next + 1);
                  };
              if (!runOnEventLoop(goOn) && delivery != null) {
                delivery.close();
              }
            });
  }

  /**
   * Grants a leader its part of the bytes that may be decrypted. They count as unsent at once, so
   * that other requests see them while this one still waits.
   *
   * @param freed completes with this request's response, or earlier if the leader delivers nothing
   */
  private IntUnaryOperator decryptedMax(int leadersLeft, CompletionStage<?> freed) {
    int before = decryptedBytes;
    return wanted -> {
      int left = Math.max(0, DecryptedBytes.max(sources.context()) - before);
      int granted = Math.min(wanted, left / leadersLeft);
      sources.context().connection().willSend(granted, freed);
      return granted;
    };
  }

  /** Returns false if the server has stopped, and this call with it. */
  private boolean runOnEventLoop(Runnable task) {
    try {
      eventLoop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private void onResponse(ShareFetchSources.Source source, Delivery delivery, Throwable failure) {
    if (failure != null) {
      results.put(source.id(), new Result(Errors.forException(failure), null));
    } else if (delivery.error() != Errors.NONE) {
      sources.readFailed(source, delivery.error());
    } else if (delivery.records() != null) {
      bytes += delivery.records().sizeInBytes();
      decryptedBytes += delivery.records().isInMemory() ? delivery.records().sizeInBytes() : 0;
      delivery.acquired().forEach(each -> records += (int) (each.last() - each.first() + 1));
      sources.sent(source, delivery.records().sizeInBytes());
      results.put(source.id(), new Result(Errors.NONE, delivery));
    }
  }

  private void requested() {
    isAsking = false;
    if (!results.isEmpty() || isDue || sources.hasUrgentError()) {
      finish();
    } else if (hasChanged) {
      attempt();
    }
  }

  private void finish() {
    session.onEnd(() -> {});
    sources.close();
    if (timeout != null) {
      timeout.cancel(false);
    }
    sources.errors().forEach((id, error) -> results.putIfAbsent(id, new Result(error, null)));
    complete(results);
  }

  /** Makes the call look again; any thread. */
  private void wake() {
    if (woken.compareAndSet(false, true)) {
      runOnEventLoop(this::onWoken);
    }
  }

  private void onWoken() {
    woken.set(false);
    attempt();
  }
}
