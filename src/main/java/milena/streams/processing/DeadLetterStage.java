package milena.streams.processing;

import akka.japi.function.Function;
import akka.stream.Attributes;
import akka.stream.stage.GraphStageLogic;
import java.util.concurrent.CompletionStage;
import milena.streams.DeadLetterSettings;
import milena.streams.ParallelSettings;
import milena.streams.core.TransientFailures;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries a failed step, then writes the record to the dead-letter topic. The record is finished
 * when that write is acknowledged. Supervision is not consulted, since resuming would lose records.
 */
public final class DeadLetterStage extends ByKeyStage<byte[], byte[]> {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterStage.class);

  private final DeadLetterSettings settings;
  private final Function<ProducerRecord<byte[], byte[]>, CompletionStage<?>> send;

  public DeadLetterStage(
      ParallelSettings parallel,
      DeadLetterSettings settings,
      Function<ConsumerRecord<byte[], byte[]>, CompletionStage<?>> step,
      Function<ProducerRecord<byte[], byte[]>, CompletionStage<?>> send) {
    super(parallel, step);
    this.settings = settings;
    this.send = send;
  }

  @Override
  public GraphStageLogic createLogic(Attributes inherited) {
    return new Logic(inherited) {
      @Override
      void onStepFailed(Job job, Throwable cause) {
        settings
            .backoffAfter(job.attempts(), cause)
            .ifPresentOrElse(backoff -> later(backoff, job::attempt), () -> giveUp(job, cause));
      }

      private void giveUp(Job job, Throwable cause) {
        ConsumerRecord<byte[], byte[]> record = job.record();
        String move =
            "offset %d of %s-%d to the dead-letter topic %s"
                .formatted(record.offset(), record.topic(), record.partition(), settings.topic());
        if (record.topic().equals(settings.topic())) {
          job.fail(new KafkaException("Cannot write " + move + ": it would be read again", cause));
          return;
        }
        if (cause instanceof RecordDeserializationException
            && TransientFailures.isTransient(cause.getCause())) {
          // The record may be valid, and all that follow would be moved, too.
          job.fail(cause);
          return;
        }
        // The reason is only in the header, because an exception's message may quote the record.
        LOG.warn("Writing {} after {}", move, cause.getClass().getName());
        job.finishWith(
            () ->
                send.apply(
                    DeadLetterRecords.of(
                        settings.topic(), record, job.groupId(), job.attempts(), cause)),
            failure -> job.fail(new KafkaException("Cannot write " + move, failure)));
      }
    };
  }
}
