package milena.streams.parity.alpakka;

import static org.junit.Assert.assertEquals;

import akka.Done;
import akka.stream.Attributes;
import akka.stream.Materializer;
import akka.stream.javadsl.Sink;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.streams.parity.HeapProbe;
import milena.streams.parity.Target;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Stalls each partition's stream at its second record, and a single stream after as many. */
public final class StalledSourceProbe implements HeapProbe {
  @Override
  public List<String> styles() {
    return Stream.of(ReadingStyle.values()).map(ReadingStyle::name).toList();
  }

  @Override
  public long peakBytes(
      Target target, String name, String protocol, Backlog backlog, int fetchMaxBytes) {
    ReadingStyle style = ReadingStyle.valueOf(name);
    int stallAt = style.isPartitioned() ? 2 : 2 * backlog.partitions();
    CountDownLatch flowing = new CountDownLatch(style.isPartitioned() ? backlog.partitions() : 1);
    CountDownLatch unread = new CountDownLatch(backlog.partitions() * backlog.recordsEach());
    CompletableFuture<Void> gate = new CompletableFuture<>();
    AtomicLongArray offsets = new AtomicLongArray(backlog.partitions());
    Supplier<Sink<ConsumerRecord<String, String>, CompletionStage<Done>>> sinks =
        () -> {
          AtomicInteger count = new AtomicInteger();
          return Sink.foreachAsync(
              1,
              record -> {
                assertEquals(offsets.getAndIncrement(record.partition()), record.offset());
                unread.countDown();
                if (count.incrementAndGet() != stallAt) {
                  return CompletableFuture.completedFuture(null);
                }
                flowing.countDown();
                return gate;
              });
        };
    var settings =
        ReadingStyle.settings(
                target, "heap-" + UUID.randomUUID(), protocol, new StringDeserializer())
            .withProperty("fetch.max.bytes", Integer.toString(fetchMaxBytes));
    Materializer materializer = Materializer.createMaterializer(target.system());

    try {
      var stream = style.run(settings, backlog.topic(), Attributes.none(), sinks, materializer);
      CompletableFuture<Done> ended = stream.second().toCompletableFuture();
      Await.until("each stream has stalled", () -> hasReached(flowing, ended));
      long peak = HeapProbe.retainedBytes();
      gate.complete(null);
      Await.until("all is read", () -> hasReached(unread, ended));
      if (style != ReadingStyle.TRANSACTIONAL) { // Alpakka's would wait for a transaction
        stream.first().shutdown().toCompletableFuture().join();
      }
      return peak;
    } finally {
      materializer.shutdown();
    }
  }

  /** Throws the stream's failure, if it has one. */
  private static boolean hasReached(CountDownLatch goal, CompletableFuture<Done> stream) {
    stream.getNow(null);
    return goal.getCount() == 0;
  }
}
