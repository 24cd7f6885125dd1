package milena.streams.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a running sink's serializers, partitioner and interceptors as Kafka's producer does.
 * Serializer instances from the settings may be shared with other streams, so they are neither
 * configured nor closed. The stream calls {@link #onSend} and the serializers, and the sink's actor
 * calls the partitioner and {@link #onAcknowledgement}.
 */
public final class ProducerPlugins<K, V> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerPlugins.class);

  private final List<AutoCloseable> owned = new ArrayList<>();
  private final List<ProducerInterceptor<K, V>> interceptors = new ArrayList<>();
  private final Serializer<K> keySerializer;
  private final Serializer<V> valueSerializer;
  private final Partitioner partitioner;

  /**
   * @param keys null to create the class in {@code key.serializer}
   * @param values null to create the class in {@code value.serializer}
   */
  @SuppressWarnings("unchecked")
  public ProducerPlugins(SinkConfig config, Serializer<K> keys, Serializer<V> values) {
    // Plugins may rely on Kafka's producer always having a client id.
    Map<String, Object> withClientId = config.originals();
    withClientId.putIfAbsent("client.id", "");
    try {
      keySerializer = keys != null ? keys : serializer(config, true);
      valueSerializer = values != null ? values : serializer(config, false);
      partitioner =
          config.getConfiguredInstance("partitioner.class", Partitioner.class, withClientId);
      owned.add(partitioner);
      config
          .getConfiguredInstances("interceptor.classes", ProducerInterceptor.class, withClientId)
          .forEach(interceptors::add);
      owned.addAll(interceptors);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  @SuppressWarnings("unchecked")
  private <T> Serializer<T> serializer(SinkConfig config, boolean isKey) {
    String name = isKey ? "key.serializer" : "value.serializer";
    Serializer<T> created = config.getConfiguredInstance(name, Serializer.class);
    if (created == null) {
      throw new ConfigException(name, null, "Set it, or pass a serializer to ProducerSettings");
    }
    owned.add(created);
    created.configure(config.originals(), isKey);
    return created;
  }

  public boolean hasInterceptors() {
    return !interceptors.isEmpty();
  }

  /** Returns the record to write. An interceptor that throws is skipped. */
  public ProducerRecord<K, V> onSend(ProducerRecord<K, V> record) {
    ProducerRecord<K, V> result = record;
    for (ProducerInterceptor<K, V> each : interceptors) {
      try {
        result = Objects.requireNonNull(each.onSend(result), "onSend returned null");
      } catch (Exception e) {
        LOG.warn("{} failed on a record for {}", each.getClass().getName(), record.topic(), e);
      }
    }
    return result;
  }

  /**
   * @param failure null if the record was written
   */
  public void onAcknowledgement(RecordMetadata metadata, Exception failure, Headers headers) {
    for (ProducerInterceptor<K, V> each : interceptors) {
      try {
        each.onAcknowledgement(metadata, failure, headers);
      } catch (Exception e) {
        LOG.warn("{} failed on the acknowledgement of {}", each.getClass().getName(), metadata, e);
      }
    }
  }

  public byte[] key(ProducerRecord<K, V> record) {
    return serialize(keySerializer, record, record.key());
  }

  public byte[] value(ProducerRecord<K, V> record) {
    return serialize(valueSerializer, record, record.value());
  }

  /** The bytes are read later, but with Kafka's producer a serializer may reuse its array. */
  private <T> byte[] serialize(Serializer<T> serializer, ProducerRecord<K, V> record, T data) {
    byte[] bytes = serializer.serialize(record.topic(), record.headers(), data);
    return bytes == null || StringSerializer.class.equals(serializer.getClass())
        ? bytes
        : bytes.clone();
  }

  /** The record's own partition, or the partitioner's choice; null if there is neither. */
  public Integer partition(ProducerRecord<K, V> record, byte[] key, byte[] value, Cluster cluster) {
    if (record.partition() != null || partitioner == null) {
      return record.partition();
    }
    int chosen =
        partitioner.partition(record.topic(), record.key(), key, record.value(), value, cluster);
    if (chosen < 0) {
      throw new IllegalArgumentException(
          partitioner.getClass().getName() + " returned the negative partition " + chosen);
    }
    return chosen;
  }

  @Override
  public void close() {
    owned.forEach(each -> Utils.closeQuietly(each, "a producer plugin"));
  }
}
