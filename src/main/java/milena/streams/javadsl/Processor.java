package milena.streams.javadsl;

import akka.NotUsed;
import akka.japi.function.Function;
import akka.stream.javadsl.Flow;
import java.util.concurrent.CompletionStage;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.DeadLetterSettings;
import milena.streams.ParallelSettings;
import milena.streams.ProducerSettings;
import milena.streams.processing.ByKeyStage;
import milena.streams.processing.DeadLetterStage;
import milena.streams.processing.RecordDeserializer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * Creates flows between a committable source and a {@link Committer} that run an asynchronous step
 * for each record, at least once. They emit a record's offset when the record and all earlier ones
 * of its partition are finished.
 *
 * <p>The step is called on the stream's thread, so it must not block. The flows set no timeout for
 * it. When a partition is revoked, its waiting records are skipped, and its running steps finish.
 */
public final class Processor {
  private static final ParallelSettings ONE_AT_A_TIME = ParallelSettings.create(1).withMaxWindow(1);

  private Processor() {}

  /**
   * Processes the records of each key in order, and those of different keys in parallel. Keys are
   * compared with {@code equals}, byte arrays by content. Records without a key have no order.
   *
   * <p>A failed step fails the stream, after the older records are finished. If supervision resumes
   * or restarts, the record is skipped and its offset is emitted.
   */
  public static <K, V> Flow<CommittableMessage<K, V>, CommittableOffset, NotUsed> parallelByKey(
      ParallelSettings parallel, Function<ConsumerRecord<K, V>, CompletionStage<?>> step) {
    return Flow.fromGraph(new ByKeyStage<>(parallel, step));
  }

  /**
   * Like {@link #parallelByKey(ParallelSettings, Function)}, with retries and then a dead-letter
   * topic for records that can't be deserialized or whose step fails. The source must emit bytes,
   * so that a dead-letter record has the original ones; keys are compared by these bytes.
   *
   * <p>A record that waits for a retry holds up its key and counts toward the parallelism. A
   * dead-letter record that can't be written fails the stream, whatever the supervision.
   */
  public static <K, V>
      Flow<CommittableMessage<byte[], byte[]>, CommittableOffset, NotUsed> parallelByKey(
          ParallelSettings parallel,
          DeadLetterSettings deadLetters,
          Deserializer<K> keyDeserializer,
          Deserializer<V> valueDeserializer,
          Function<ConsumerRecord<K, V>, CompletionStage<?>> step) {
    RecordDeserializer<K, V> records = new RecordDeserializer<>(keyDeserializer, valueDeserializer);
    // With room for a dead letter from each running record, a send never blocks the stream.
    ProducerSettings<byte[], byte[]> producing =
        deadLetters
            .producerSettings()
            .withParallelism(parallel.parallelism())
            .withProperty("buffer.memory", String.valueOf(Long.MAX_VALUE));
    return Flow.<CommittableMessage<byte[], byte[]>, CommittableOffset, NotUsed>fromMaterializer(
            (materializer, attributes) -> {
              SendProducer<byte[], byte[]> producer =
                  new SendProducer<>(producing, materializer.system());
              return Flow.fromGraph(
                      new DeadLetterStage(
                          parallel,
                          deadLetters,
                          raw -> step.apply(records.deserialize(raw)),
                          producer::send))
                  .watchTermination(
                      (none, ended) -> {
                        ended.whenComplete((done, failure) -> producer.close());
                        return none;
                      });
            })
        .mapMaterializedValue(created -> NotUsed.getInstance());
  }

  /** Processes one record at a time, with retries and then a dead-letter topic. */
  public static <K, V>
      Flow<CommittableMessage<byte[], byte[]>, CommittableOffset, NotUsed> sequential(
          DeadLetterSettings deadLetters,
          Deserializer<K> keyDeserializer,
          Deserializer<V> valueDeserializer,
          Function<ConsumerRecord<K, V>, CompletionStage<?>> step) {
    return parallelByKey(ONE_AT_A_TIME, deadLetters, keyDeserializer, valueDeserializer, step);
  }
}
