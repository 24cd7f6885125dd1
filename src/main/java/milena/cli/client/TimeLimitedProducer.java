package milena.cli.client;

import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A producer whose records always succeed or fail. Kafka's own expires no record while it waits for
 * its producer id, and waits for that without a limit if the cluster has no controller. So the
 * first {@link #send} waits for its result. One thread sends.
 */
final class TimeLimitedProducer extends KafkaProducer<byte[], byte[]> {
  /** Lets the producer report an ordinary timeout first. */
  private static final int MARGIN_MS = 2_000;

  private final long limitMs;
  private boolean hasSent;
  private KafkaException failure;

  TimeLimitedProducer(Properties config, long deliveryTimeoutMs) {
    super(config, new ByteArraySerializer(), new ByteArraySerializer());
    limitMs = deliveryTimeoutMs + MARGIN_MS;
  }

  @Override
  public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
    if (failure != null) {
      throw failure;
    }
    Future<RecordMetadata> result = super.send(record, callback);
    if (!hasSent) {
      // A record that fails at once has not waited for the id.
      hasSent = !result.isDone();
      await(result);
    }
    return result;
  }

  private void await(Future<RecordMetadata> result) {
    // The record need not wait out linger.ms. A flush has no timeout, but ends with the producer.
    CompletableFuture.runAsync(this::flush);
    try {
      result.get(limitMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      // The caller has the failure from the result or its callback.
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    } catch (TimeoutException e) {
      close(Duration.ZERO);
      failure =
          new KafkaException(
              "The cluster gave the producer no producer id in time, so it may have no controller. See 'milena cluster health'.");
      throw failure;
    }
  }
}
