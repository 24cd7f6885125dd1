package milena.streams.engine;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import milena.streams.core.Chunk;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Runs a decoder on a dispatcher, one batch ahead of the stream, so that its deserializers may
 * block. Unlike an asynchronous boundary, it loses no records when the stream cancels or fails.
 */
final class DispatchedDecoder<K, V> implements ChunkDecoder<K, V> {
  private static final int BATCH_RECORDS_MAX = 500;
  private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * @param failure of the record after these, or null
   */
  private record Batch<K, V>(
      Queue<ConsumerRecord<K, V>> records, boolean isLast, RuntimeException failure) {}

  private final ChunkDecoder<K, V> direct;
  private final int batchBytesMax;
  private final Executor dispatcher;
  private final Runnable onReady;

  /** Each task follows the previous one, so only one thread uses the decoder at a time. */
  private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);

  private Batch<K, V> current;
  private CompletableFuture<Batch<K, V>> ahead;

  DispatchedDecoder(
      ChunkDecoder<K, V> direct, int batchBytesMax, Executor dispatcher, Runnable onReady) {
    this.batchBytesMax = batchBytesMax;
    this.direct = direct;
    this.dispatcher = dispatcher;
    this.onReady = onReady;
  }

  @Override
  public void start(Chunk chunk, long endOffset) {
    lastTask = lastTask.thenRun(() -> direct.start(chunk, endOffset));
    current = new Batch<>(new ArrayDeque<>(), false, null);
    decodeAhead();
  }

  private void decodeAhead() {
    ahead = lastTask.thenApplyAsync(done -> decode(), dispatcher);
    lastTask = ahead.whenComplete((batch, failure) -> onReady.run());
  }

  private Batch<K, V> decode() {
    Queue<ConsumerRecord<K, V>> records = new ArrayDeque<>();
    long startNanos = System.nanoTime();
    long bytes = 0;
    try {
      for (ConsumerRecord<K, V> record = direct.next(); record != null; record = direct.next()) {
        records.add(record);
        bytes += (long) record.serializedKeySize() + record.serializedValueSize();
        if (records.size() == BATCH_RECORDS_MAX
            || bytes >= batchBytesMax
            || System.nanoTime() - startNanos > BATCH_NANOS) {
          return new Batch<>(records, false, null);
        }
      }
      return new Batch<>(records, true, null);
    } catch (RuntimeException e) {
      return new Batch<>(records, true, e);
    }
  }

  @Override
  public boolean isReady() {
    return !current.records.isEmpty() || current.isLast || ahead.isDone();
  }

  @Override
  public ConsumerRecord<K, V> next() {
    if (current.records.isEmpty() && !current.isLast) {
      current = ahead.join();
      if (!current.isLast) {
        decodeAhead();
      }
    }
    if (current.records.isEmpty() && current.failure != null) {
      throw current.failure;
    }
    return current.records.poll();
  }

  @Override
  public void drop() {
    current = null;
    ahead = null;
    lastTask = lastTask.thenRun(direct::drop);
  }

  @Override
  public void close() {
    lastTask.whenComplete((done, failure) -> direct.close());
  }
}
