package milena.streams.parity;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Deserializer;

/** A source's plugin that adds to {@link Plugins#calls} when two of its calls overlap. */
public final class OverlappingCalls
    implements Deserializer<String>, ConsumerInterceptor<String, String> {
  private final AtomicInteger running = new AtomicInteger();
  private volatile String run;

  private void call(String method) {
    if (running.incrementAndGet() > 1 && !Plugins.calls(run).contains(method)) {
      Plugins.calls(run).add(method);
    }
    LockSupport.parkNanos(200_000); // as long as real work
    running.decrementAndGet();
  }

  @Override
  public void configure(Map<String, ?> properties) {
    run = (String) properties.get(Plugins.RUN);
  }

  @Override
  public String deserialize(String topic, byte[] data) {
    call("deserialize");
    return new String(data, UTF_8);
  }

  @Override
  public ConsumerRecords<String, String> onConsume(ConsumerRecords<String, String> records) {
    call("onConsume");
    return records;
  }

  @Override
  public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
    call("onCommit");
  }

  @Override
  public void close() {
    call("close");
  }
}
