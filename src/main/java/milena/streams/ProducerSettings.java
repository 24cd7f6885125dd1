package milena.streams;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.streams.core.SinkConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Serializer;
import scala.concurrent.duration.FiniteDuration;

/**
 * Holds the immutable settings of a sink. Properties have Kafka's names, defaults and units. All of
 * them are passed to the {@code configure} methods of the plugins that properties name.
 *
 * <p>Three defaults differ from Kafka's. {@code linger.ms} is 0, not 5: records gather while the
 * previous batch is sent, so that batches grow under load and single records don't wait. {@code
 * batch.size} is 64 KiB, not 16: Kafka's client puts many partitions' batches into one request,
 * while a stream sends each batch by itself. Without {@code max.request.size}, only the topic
 * limits the size of a record.
 *
 * @param <K> type of the records' keys
 * @param <V> type of the records' values
 */
public final class ProducerSettings<K, V> {
  private static final Config DEFAULTS =
      ConfigFactory.parseString(
          """
          parallelism = 10000
          eos-commit-interval = 100ms
          close-timeout = 60s
          close-on-producer-stop = true
          use-dispatcher = ""
          """);

  /** Alpakka Kafka's pool for its blocking client. A sink doesn't block. */
  private static final String ALPAKKA_DISPATCHER = "akka.kafka.default-dispatcher";

  private final Brokers brokers;
  private final Serializer<K> keySerializer;
  private final Serializer<V> valueSerializer;
  private final Map<String, String> properties;
  private final Config section;
  private final Function<ProducerSettings<K, V>, CompletionStage<ProducerSettings<K, V>>> enrich;

  private ProducerSettings(
      Brokers brokers,
      Serializer<K> keySerializer,
      Serializer<V> valueSerializer,
      Map<String, String> properties,
      Config section,
      Function<ProducerSettings<K, V>, CompletionStage<ProducerSettings<K, V>>> enrich) {
    this.brokers = brokers;
    this.keySerializer = keySerializer;
    this.valueSerializer = valueSerializer;
    this.properties = Map.copyOf(properties);
    this.section = section;
    this.enrich = enrich;
    if (parallelism() < 1) {
      throw new ConfigException("parallelism", parallelism(), "It must be at least 1");
    }
  }

  /**
   * Settings with their defaults. A serializer that is null is created from the property {@code
   * key.serializer} or {@code value.serializer}.
   */
  public static <K, V> ProducerSettings<K, V> create(
      Brokers brokers, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
    return create(DEFAULTS, keySerializer, valueSerializer).withBrokers(brokers);
  }

  /** Reads {@code milena.streams.producer}, with {@code akka.kafka.producer} as its fallback. */
  public static <K, V> ProducerSettings<K, V> create(
      ClassicActorSystemProvider system,
      Serializer<K> keySerializer,
      Serializer<V> valueSerializer) {
    return create(ConfigSections.of(system, "producer"), keySerializer, valueSerializer);
  }

  /** The same, where an empty serializer is created from its property. */
  public static <K, V> ProducerSettings<K, V> create(
      ClassicActorSystemProvider system,
      Optional<Serializer<K>> keySerializer,
      Optional<Serializer<V>> valueSerializer) {
    return create(system, keySerializer.orElse(null), valueSerializer.orElse(null));
  }

  /**
   * Reads a section with any of {@code parallelism}, {@code eos-commit-interval}, {@code
   * close-timeout}, {@code close-on-producer-stop}, {@code use-dispatcher}, and Kafka's properties
   * in {@code kafka-clients}.
   */
  public static <K, V> ProducerSettings<K, V> create(
      Config section, Serializer<K> keySerializer, Serializer<V> valueSerializer) {
    return new ProducerSettings<>(
            Brokers.fromSettings(),
            keySerializer,
            valueSerializer,
            Map.of(),
            section.withFallback(DEFAULTS),
            null)
        .withProperties(ConfigSections.kafkaClients(section));
  }

  /** The same, where an empty serializer is created from its property. */
  public static <K, V> ProducerSettings<K, V> create(
      Config section,
      Optional<Serializer<K>> keySerializer,
      Optional<Serializer<V>> valueSerializer) {
    return create(section, keySerializer.orElse(null), valueSerializer.orElse(null));
  }

  /** The path of Alpakka Kafka's configuration section, which always exists. */
  public static String configPath() {
    return "akka.kafka.producer";
  }

  /**
   * Writes to these brokers, instead of those in {@code bootstrap.servers}. Their client properties
   * apply where these settings have no value.
   */
  public ProducerSettings<K, V> withBrokers(Brokers to) {
    Map<String, String> own = new HashMap<>(properties);
    own.remove("bootstrap.servers");
    return new ProducerSettings<>(to, keySerializer, valueSerializer, Map.of(), section, enrich)
        .withProperties(to.clientProperties())
        .withProperties(own);
  }

  /** Sets the Kafka ports to connect to, for settings that were given no {@link Brokers}. */
  public ProducerSettings<K, V> withBootstrapServers(String servers) {
    return withProperty("bootstrap.servers", servers);
  }

  /** Sets the name of the sink in quotas and metrics. */
  public ProducerSettings<K, V> withClientId(String clientId) {
    return withProperty("client.id", clientId);
  }

  /**
   * Sets one of Kafka's producer properties. Invalid values are rejected when a stream starts.
   *
   * @throws ConfigException when no sink can honour the property
   */
  public ProducerSettings<K, V> withProperty(String name, String value) {
    return withProperties(Map.of(name, value));
  }

  /** Sets some of Kafka's producer properties. */
  public ProducerSettings<K, V> withProperties(Map<String, String> some) {
    some.forEach(SinkConfig::requireSupported);
    Map<String, String> all = new HashMap<>(properties);
    all.putAll(some);
    return new ProducerSettings<>(brokers, keySerializer, valueSerializer, all, section, enrich);
  }

  /**
   * Sets the maximum number of unacknowledged elements, or of those in a transaction; the default
   * is 10,000.
   */
  public ProducerSettings<K, V> withParallelism(int elements) {
    return with("parallelism", elements);
  }

  /**
   * Sets how long a transaction of {@code Transactional.sink} takes records before it is committed;
   * the default is 100 ms. Longer transactions cost less, and their results appear later.
   */
  public ProducerSettings<K, V> withEosCommitInterval(Duration interval) {
    return with("eos-commit-interval", interval);
  }

  /** As {@link #withEosCommitInterval(Duration)}, for Scala. */
  public ProducerSettings<K, V> withEosCommitInterval(FiniteDuration interval) {
    return withEosCommitInterval(Duration.ofNanos(interval.toNanos()));
  }

  /** Sets how long a cancelled flow still writes the records it has taken; the default is 60 s. */
  public ProducerSettings<K, V> withCloseTimeout(Duration timeout) {
    return with("close-timeout", timeout);
  }

  /** As {@link #withCloseTimeout(Duration)}, for Scala. */
  public ProducerSettings<K, V> withCloseTimeout(FiniteDuration timeout) {
    return withCloseTimeout(Duration.ofNanos(timeout.toNanos()));
  }

  /** Sets whether a sink closes the plugins that it has created when it ends, as by default. */
  public ProducerSettings<K, V> withCloseProducerOnStop(boolean closes) {
    return with("close-on-producer-stop", closes);
  }

  /** Runs the sink's stage and actor on this dispatcher, for plugins that block. */
  public ProducerSettings<K, V> withDispatcher(String dispatcher) {
    return with("use-dispatcher", dispatcher);
  }

  private ProducerSettings<K, V> with(String name, Object value) {
    Config changed = section.withValue(name, ConfigValueFactory.fromAnyRef(value));
    return new ProducerSettings<>(
        brokers, keySerializer, valueSerializer, properties, changed, enrich);
  }

  /**
   * Completes the settings asynchronously when a sink gets its first element, for example with
   * addresses from service discovery.
   */
  public ProducerSettings<K, V> withEnrichCompletionStage(
      Function<ProducerSettings<K, V>, CompletionStage<ProducerSettings<K, V>>> function) {
    return new ProducerSettings<>(
        brokers, keySerializer, valueSerializer, properties, section, function);
  }

  /** The function of {@link #withEnrichCompletionStage}. */
  public Optional<Function<ProducerSettings<K, V>, CompletionStage<ProducerSettings<K, V>>>>
      enrichAsync() {
    return Optional.ofNullable(enrich);
  }

  /** The brokers that were given, or else those in {@code bootstrap.servers}. */
  public Brokers brokers() {
    return brokers;
  }

  /** Null if it is created from the property {@code key.serializer}. */
  public Serializer<K> keySerializer() {
    return keySerializer;
  }

  /** Null if it is created from the property {@code value.serializer}. */
  public Serializer<V> valueSerializer() {
    return valueSerializer;
  }

  /** See {@link #withParallelism}. */
  public int parallelism() {
    return section.getInt("parallelism");
  }

  /** See {@link #withEosCommitInterval(Duration)}. */
  public Duration eosCommitInterval() {
    return section.getDuration("eos-commit-interval");
  }

  /** See {@link #withCloseTimeout(Duration)}. */
  public Duration closeTimeout() {
    return section.getDuration("close-timeout");
  }

  /** See {@link #withCloseProducerOnStop}. */
  public boolean closeProducerOnStop() {
    return section.getBoolean("close-on-producer-stop");
  }

  /** Empty for the dispatcher of the surrounding stream. */
  public String dispatcher() {
    String name = section.getString("use-dispatcher");
    return name.equals(ALPAKKA_DISPATCHER) ? "" : name;
  }

  /** 0, 1 or -1 for all. */
  public short acks() {
    return parsed().acks();
  }

  /** Whether the leader detects duplicates by sequence numbers. */
  public boolean isIdempotent() {
    return parsed().isIdempotent();
  }

  /**
   * For internal use: the checked properties. Serializer instances replace their properties.
   *
   * @hidden
   */
  public SinkConfig parsed() {
    Map<String, String> all = new HashMap<>(properties);
    if (keySerializer != null) {
      all.remove("key.serializer");
    }
    if (valueSerializer != null) {
      all.remove("value.serializer");
    }
    return new SinkConfig(all);
  }

  /** The properties that were set. */
  public Map<String, Object> getProperties() {
    return Map.copyOf(properties);
  }

  /** A property's value; null if it was not set. */
  public String getProperty(String name) {
    return properties.get(name);
  }

  /** A property's value, or its default. */
  public String property(String name) {
    return properties.getOrDefault(name, SinkConfig.defaultOf(name));
  }

  /** A property that is a number. */
  public int number(String name) {
    try {
      return Integer.parseInt(property(name).trim());
    } catch (NumberFormatException e) {
      throw new ConfigException(name, property(name), "It must be a number");
    }
  }

  /** Omits the properties' values, since they may be secret. */
  @Override
  public String toString() {
    return "ProducerSettings" + new TreeSet<>(properties.keySet());
  }
}
