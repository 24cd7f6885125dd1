package milena.streams.source;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import milena.streams.ConsumerSettings;
import milena.streams.core.LockedDeserializer;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the deserializers, interceptors and metrics of a running source. It creates and configures
 * the classes that the properties name, and closes only those. It is thread-safe, and calls no
 * plugin concurrently.
 */
public final class SourcePlugins<K, V> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SourcePlugins.class);
  private static final String INTERCEPTORS = "interceptor.classes";
  private static final String REPORTERS = "metric.reporters";
  private static final AtomicInteger CLIENTS = new AtomicInteger();
  private static final ConfigDef LISTS =
      new ConfigDef()
          .define(INTERCEPTORS, Type.LIST, "", Importance.LOW, "")
          .define(REPORTERS, Type.LIST, JmxReporter.class.getName(), Importance.LOW, "");

  private final List<AutoCloseable> created = new ArrayList<>();

  /** Not the interceptors' lock: a commit must not wait for a deserializer that blocks. */
  private final Object deserializing = new Object();

  private final Deserializer<K> keys;
  private final Deserializer<V> values;
  private final List<ConsumerInterceptor<K, V>> interceptors = new ArrayList<>();
  private final SourceMetrics metrics;

  /**
   * @throws org.apache.kafka.common.KafkaException when a class is missing or can't be configured
   */
  @SuppressWarnings("unchecked") // the properties name classes, whose type arguments are unknown
  public SourcePlugins(ConsumerSettings<K, V> given) {
    ConsumerSettings<K, V> settings = named(given);
    try {
      AbstractConfig config = new AbstractConfig(LISTS, settings.properties(), false);
      keys = deserializer(settings.keyDeserializer(), config, true);
      values = deserializer(settings.valueDeserializer(), config, false);
      config
          .getConfiguredInstances(INTERCEPTORS, ConsumerInterceptor.class)
          .forEach(interceptors::add);
      created.addAll(interceptors);
      metrics =
          new SourceMetrics(
              settings, config.getConfiguredInstances(REPORTERS, MetricsReporter.class));
      created.add(metrics);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Metrics and plugins need a client id; this is the default of Kafka's consumer. */
  private ConsumerSettings<K, V> named(ConsumerSettings<K, V> settings) {
    return settings.getProperty("client.id") != null
        ? settings
        : settings.withClientId(
            "consumer-" + settings.getProperty("group.id") + "-" + CLIENTS.incrementAndGet());
  }

  @SuppressWarnings("unchecked")
  private <T> Deserializer<T> deserializer(
      Deserializer<T> given, AbstractConfig config, boolean isKey) {
    if (given != null) {
      return LockedDeserializer.of(given, deserializing);
    }
    String name = isKey ? "key.deserializer" : "value.deserializer";
    Class<?> type = (Class<?>) ConfigDef.parseType(name, config.originals().get(name), Type.CLASS);
    if (type == null || !Deserializer.class.isAssignableFrom(type)) {
      throw new ConfigException(name, type, "It must name a Deserializer, or one must be passed");
    }
    Deserializer<T> made = (Deserializer<T>) Utils.newInstance(type);
    Deserializer<T> locked = LockedDeserializer.of(made, deserializing);
    created.add(locked);
    made.configure(config.originals(), isKey);
    return locked;
  }

  public Deserializer<K> keys() {
    return keys;
  }

  public Deserializer<V> values() {
    return values;
  }

  public SourceMetrics metrics() {
    return metrics;
  }

  public boolean hasInterceptors() {
    return !interceptors.isEmpty();
  }

  /** Passes a record through the interceptors. As in Kafka, one that throws is skipped. */
  public synchronized Iterable<ConsumerRecord<K, V>> onConsume(ConsumerRecord<K, V> record) {
    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
    ConsumerRecords<K, V> records =
        new ConsumerRecords<>(
            Map.of(partition, List.of(record)),
            Map.of(
                partition, new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), "")));
    for (ConsumerInterceptor<K, V> each : interceptors) {
      try {
        records = each.onConsume(records);
      } catch (Exception e) {
        LOG.warn("The interceptor {} failed in onConsume", each.getClass().getName(), e);
      }
    }
    return records;
  }

  public synchronized void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
    for (ConsumerInterceptor<K, V> each : interceptors) {
      try {
        each.onCommit(offsets);
      } catch (Exception e) {
        LOG.warn("The interceptor {} failed in onCommit", each.getClass().getName(), e);
      }
    }
  }

  @Override
  public synchronized void close() {
    created.forEach(each -> Utils.closeQuietly(each, each.getClass().getName()));
  }
}
