package milena.streams.javadsl;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import akka.japi.Pair;
import akka.stream.BoundedSourceQueue;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import milena.streams.ProducerMessage;
import milena.streams.ProducerMessage.Envelope;
import milena.streams.ProducerMessage.Result;
import milena.streams.ProducerMessage.Results;
import milena.streams.ProducerSettings;
import milena.streams.engine.ProducerStage;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Writes records from code that is not a stream. It is thread-safe; the records of one thread are
 * written in order, and a record that fails affects no other.
 *
 * <p>While {@code parallelism} sends or {@code buffer.memory} bytes are unfinished, a further send
 * blocks its caller for up to {@code max.block.ms}, and then fails with a {@link
 * BufferExhaustedException}.
 */
public final class SendProducer<K, V> {
  private final ProducerSettings<K, V> settings;
  private final ClassicActorSystemProvider system;
  private final Executor callbacks;
  private final SendBuffer buffer;
  private Writing writing;
  private boolean isClosed;

  /**
   * @throws org.apache.kafka.common.config.ConfigException for an invalid property
   */
  public SendProducer(ProducerSettings<K, V> settings, ClassicActorSystemProvider system) {
    this.settings = settings;
    this.system = system;
    this.callbacks = system.classicSystem().dispatcher();
    this.buffer = new SendBuffer(settings.parsed(), settings.parallelism());
    this.writing = new Writing();
  }

  /** Writes a record; the result completes when it is acknowledged. */
  public CompletionStage<RecordMetadata> send(ProducerRecord<K, V> record) {
    return send(ProducerMessage.single(record), result -> ((Result<?, ?, ?>) result).metadata());
  }

  /** Writes an envelope's records; the result completes when all are acknowledged. */
  public <P> CompletionStage<Results<K, V, P>> sendEnvelope(Envelope<K, V, P> envelope) {
    return send(envelope, result -> result);
  }

  private <P, R> CompletionStage<R> send(
      Envelope<K, V, P> envelope, Function<Results<K, V, P>, R> convert) {
    CompletableFuture<Results<K, V, P>> written = new CompletableFuture<>();
    Envelope<K, V, Object> tracked = ProducerStage.tracked(envelope, written);
    CompletableFuture<R> reported = new CompletableFuture<>();
    try {
      long bytes = buffer.acquire(envelope);
      written.whenComplete((result, failure) -> buffer.release(bytes, result));
    } catch (BufferExhaustedException e) {
      return CompletableFuture.failedFuture(e);
    } catch (InterruptedException e) {
      return CompletableFuture.failedFuture(new InterruptException(e));
    }
    // The caller's callbacks may block or send, so they must not run in the stream.
    written.whenCompleteAsync(
        (result, failure) -> {
          if (failure == null) {
            reported.complete(convert.apply(result));
          } else {
            reported.completeExceptionally(failure);
          }
        },
        callbacks);
    try {
      offer(tracked, new Send(written, reported));
    } catch (RuntimeException e) {
      written.completeExceptionally(e);
    }
    return reported;
  }

  private synchronized void offer(Envelope<K, V, Object> envelope, Send send) {
    if (isClosed) {
      throw new IllegalStateException("The SendProducer is closed");
    }
    if (writing.hasEnded) {
      writing = new Writing();
    }
    Set<Send> unfinished = writing.unfinished;
    unfinished.add(send);
    send.reported().whenComplete((result, failure) -> unfinished.remove(send));
    // The queue is never full. If its stream has just ended, the send fails with the others.
    writing.queue.offer(envelope);
  }

  /** Takes no more records; the result completes when all earlier sends have finished. */
  public synchronized CompletionStage<Done> close() {
    if (!isClosed) {
      isClosed = true;
      try {
        writing.queue.complete();
      } catch (IllegalStateException e) {
        // The stream has failed, and has told the unfinished sends.
      }
    }
    return writing.finished.copy();
  }

  private record Send(CompletableFuture<?> written, CompletableFuture<?> reported) {}

  /** One run of the stream. If it fails, say for lack of a producer id, a send starts the next. */
  private final class Writing {
    private final Set<Send> unfinished = ConcurrentHashMap.newKeySet();
    private final BoundedSourceQueue<Envelope<K, V, Object>> queue;
    private final CompletableFuture<Done> finished;
    private boolean hasEnded;

    Writing() {
      Pair<BoundedSourceQueue<Envelope<K, V, Object>>, CompletionStage<Done>> running =
          Source.<Envelope<K, V, Object>>queue(settings.parallelism())
              .via(
                  Producer.writing(
                      settings,
                      all -> new ProducerStage<K, V, Object>(all, system.classicSystem())))
              .toMat(Sink.ignore(), Keep.both())
              .run(system);
      queue = running.first();
      finished =
          running
              .second()
              .handleAsync((done, failure) -> ended(failure), callbacks)
              .thenCompose(all -> all)
              .toCompletableFuture();
    }

    private CompletableFuture<Done> ended(Throwable failure) {
      synchronized (SendProducer.this) {
        hasEnded = true;
      }
      if (failure != null) {
        unfinished.forEach(send -> send.written().completeExceptionally(failure));
      }
      return CompletableFuture.allOf(
              unfinished.stream().map(Send::reported).toArray(CompletableFuture<?>[]::new))
          .handle((all, anyFailure) -> Done.getInstance());
    }
  }

  @Override
  public String toString() {
    return "SendProducer(" + settings + ")";
  }
}
