package milena.streams.core;

import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.ListDeserializer;

/**
 * Lets the streams of several partitions call a deserializer only one at a time. Kafka's consumer
 * has one thread, so deserializers may reuse buffers.
 */
public final class LockedDeserializer<T> implements Deserializer<T> {
  private final Deserializer<T> plugin;
  private final Object lock;

  private LockedDeserializer(Deserializer<T> plugin, Object lock) {
    this.plugin = plugin;
    this.lock = lock;
  }

  /** Kafka's own deserializers keep no state between records, and need no lock. */
  public static <T> Deserializer<T> of(Deserializer<T> plugin, Object lock) {
    boolean isStateless =
        plugin == null
            || plugin.getClass().getPackageName().equals(Deserializer.class.getPackageName())
                && !(plugin instanceof ListDeserializer);
    return isStateless ? plugin : new LockedDeserializer<>(plugin, lock);
  }

  @Override
  public T deserialize(String topic, byte[] data) {
    synchronized (lock) {
      return plugin.deserialize(topic, data);
    }
  }

  @Override
  public T deserialize(String topic, Headers headers, byte[] data) {
    synchronized (lock) {
      return plugin.deserialize(topic, headers, data);
    }
  }

  @Override
  public T deserialize(String topic, Headers headers, ByteBuffer data) {
    synchronized (lock) {
      return plugin.deserialize(topic, headers, data);
    }
  }

  @Override
  public void close() {
    synchronized (lock) {
      plugin.close();
    }
  }
}
