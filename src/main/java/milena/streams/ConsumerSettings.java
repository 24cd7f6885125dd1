package milena.streams;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.streams.core.ConsumerProperties;
import milena.streams.core.OffsetReset;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Deserializer;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/**
 * Holds the immutable settings of a source. Properties have Kafka's names, defaults and units.
 * Connection properties have no effect inside the cluster.
 *
 * <p>A source buffers up to twice {@code max.partition.fetch.bytes} (1 MiB) for each partition: one
 * chunk is delivered while the next is fetched.
 *
 * @param <K> type of the records' keys
 * @param <V> type of the records' values
 */
public final class ConsumerSettings<K, V> {
  private final Deserializer<K> keyDeserializer;
  private final Deserializer<V> valueDeserializer;
  private final Values<K, V> values;

  /** The mutable values, which each {@code with} method copies before changing them. */
  private static final class Values<K, V> {
    Brokers brokers;
    Map<String, String> properties = Map.of();
    Map<ConsumerTiming, Duration> timings;
    String dispatcher;
    ConnectionCheckerSettings checker = ConnectionCheckerSettings.Disabled();
    boolean completesAtEndOffsets;
    Function<ConsumerSettings<K, V>, CompletionStage<ConsumerSettings<K, V>>> enrich =
        CompletableFuture::completedFuture;

    Values<K, V> copy() {
      Values<K, V> copy = new Values<>();
      copy.brokers = brokers;
      copy.properties = new HashMap<>(properties);
      copy.timings = new EnumMap<>(timings);
      copy.dispatcher = dispatcher;
      copy.checker = checker;
      copy.completesAtEndOffsets = completesAtEndOffsets;
      copy.enrich = enrich;
      return copy;
    }
  }

  private ConsumerSettings(
      Deserializer<K> keys, Deserializer<V> valuesOfRecords, Values<K, V> values) {
    this.keyDeserializer = keys;
    this.valueDeserializer = valuesOfRecords;
    this.values = values;
  }

  /** The HOCON section that always exists. {@code milena.streams.consumer} overrides it. */
  public static String configPath() {
    return "akka.kafka.consumer";
  }

  /** Settings with Kafka's defaults, and the client properties of these brokers. */
  public static <K, V> ConsumerSettings<K, V> create(
      Brokers brokers, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
    return of(ConfigFactory.empty(), keyDeserializer, valueDeserializer).withBrokers(brokers);
  }

  /** Settings from the system's {@link #configPath} section. */
  public static <K, V> ConsumerSettings<K, V> create(
      ClassicActorSystemProvider system, Deserializer<K> keys, Deserializer<V> values) {
    return create(ConfigSections.of(system, "consumer"), keys, values);
  }

  /** Settings from the system's {@link #configPath} section, which names missing deserializers. */
  public static <K, V> ConsumerSettings<K, V> create(
      ClassicActorSystemProvider system,
      Optional<Deserializer<K>> keys,
      Optional<Deserializer<V>> values) {
    return create(system, keys.orElse(null), values.orElse(null));
  }

  /** Settings from a section like {@link #configPath}, which names missing deserializers. */
  public static <K, V> ConsumerSettings<K, V> create(
      Config section, Optional<Deserializer<K>> keys, Optional<Deserializer<V>> values) {
    return create(section, keys.orElse(null), values.orElse(null));
  }

  /**
   * Settings from a section like {@link #configPath}. The source connects to the Kafka port of its
   * {@code bootstrap.servers}, unless {@link #withBrokers} is used.
   *
   * @throws IllegalArgumentException when a deserializer is null and no property names its class
   */
  public static <K, V> ConsumerSettings<K, V> create(
      Config section, Deserializer<K> keys, Deserializer<V> values) {
    ConsumerSettings<K, V> settings = of(section, keys, values).withBrokers(Brokers.fromSettings());
    if (keys == null && settings.getProperty("key.deserializer") == null
        || values == null && settings.getProperty("value.deserializer") == null) {
      throw new IllegalArgumentException(
          "Pass both deserializers, or set key.deserializer and value.deserializer in kafka-clients");
    }
    return settings;
  }

  private static <K, V> ConsumerSettings<K, V> of(
      Config section, Deserializer<K> keys, Deserializer<V> values) {
    String protection = "offset-reset-protection.enable";
    if (section.hasPath(protection) && section.getBoolean(protection)) {
      throw new ConfigException(
          protection,
          true,
          "Not supported. With auto.offset.reset=none, a source fails instead of resetting");
    }
    Values<K, V> read = new Values<>();
    read.timings = ConsumerTiming.read(section);
    if (section.hasPath("use-dispatcher")) {
      read.dispatcher = section.getString("use-dispatcher");
    }
    if (section.hasPath(ConnectionCheckerSettings.configPath())) {
      read.checker =
          ConnectionCheckerSettings.create(
              section.getConfig(ConnectionCheckerSettings.configPath()));
    }
    return new ConsumerSettings<>(keys, values, read)
        .withProperties(ConfigSections.kafkaClients(section));
  }

  private ConsumerSettings<K, V> with(Consumer<Values<K, V>> change) {
    Values<K, V> copy = values.copy();
    change.accept(copy);
    return new ConsumerSettings<>(keyDeserializer, valueDeserializer, copy);
  }

  private ConsumerSettings<K, V> with(ConsumerTiming timing, Duration time) {
    return with(copy -> copy.timings.put(timing, time));
  }

  /**
   * Reads from these brokers, with their {@code bootstrap.servers}. Their other client properties
   * apply where these settings have no value.
   */
  public ConsumerSettings<K, V> withBrokers(Brokers brokers) {
    Map<String, String> defaults = new HashMap<>(brokers.clientProperties());
    defaults
        .keySet()
        .removeIf(name -> !name.equals("bootstrap.servers") && getProperty(name) != null);
    return with(copy -> copy.brokers = brokers).withProperties(defaults);
  }

  /** Sets {@code host:port} of some brokers, separated by commas. */
  public ConsumerSettings<K, V> withBootstrapServers(String servers) {
    return withProperty("bootstrap.servers", servers);
  }

  /** Sets the name of the source in quotas, group descriptions and metrics. */
  public ConsumerSettings<K, V> withClientId(String clientId) {
    return withProperty("client.id", clientId);
  }

  /** Sets the consumer group that assigns the partitions and stores the offsets. */
  public ConsumerSettings<K, V> withGroupId(String groupId) {
    return withProperty("group.id", groupId);
  }

  /**
   * Makes the source a static member of its group (KIP-345): it keeps its partitions during a
   * restart.
   */
  public ConsumerSettings<K, V> withGroupInstanceId(String instanceId) {
    return withProperty("group.instance.id", instanceId);
  }

  /** Sets the class names of the assignors, in the order of preference. */
  public ConsumerSettings<K, V> withPartitionAssignmentStrategies(String[] classNames) {
    return withProperty("partition.assignment.strategy", String.join(",", classNames));
  }

  /** Makes rebalances incremental: partitions that don't move are not paused. */
  public ConsumerSettings<K, V> withPartitionAssignmentStrategyCooperativeStickyAssignor() {
    return withProperty(
        "partition.assignment.strategy",
        "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");
  }

  /**
   * Sets one of Kafka's consumer properties.
   *
   * @throws ConfigException when a source doesn't support the property or its value
   */
  public ConsumerSettings<K, V> withProperty(String name, String value) {
    return withProperties(Map.of(name, Objects.requireNonNull(value, name)));
  }

  /** Sets some of Kafka's consumer properties. */
  public ConsumerSettings<K, V> withProperties(Map<String, String> some) {
    some.forEach(ConsumerProperties::check);
    return with(copy -> copy.properties.putAll(some));
  }

  /**
   * Makes the source complete at the end offsets that its partitions had when it started; with
   * {@code read_committed}, at the last stable offsets.
   */
  public ConsumerSettings<K, V> withCompleteAtEndOffsets(boolean completes) {
    return with(copy -> copy.completesAtEndOffsets = completes);
  }

  /** Makes the source fail when no broker responds. */
  public ConsumerSettings<K, V> withConnectionChecker(ConnectionCheckerSettings checker) {
    return with(copy -> copy.checker = checker);
  }

  /** Sets the dispatcher that runs assignment handlers and deserializers, which may then block. */
  public ConsumerSettings<K, V> withDispatcher(String dispatcher) {
    return with(copy -> copy.dispatcher = dispatcher);
  }

  /** Completes the settings each time a source starts, for example with current credentials. */
  public ConsumerSettings<K, V> withEnrichCompletionStage(
      Function<ConsumerSettings<K, V>, CompletionStage<ConsumerSettings<K, V>>> enrich) {
    return with(copy -> copy.enrich = enrich);
  }

  /** Sets how long a cancelled source can still commit. */
  public ConsumerSettings<K, V> withStopTimeout(Duration time) {
    return with(ConsumerTiming.STOP, time);
  }

  /** As {@link #withStopTimeout(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withStopTimeout(FiniteDuration time) {
    return withStopTimeout(DurationConverters.toJava(time));
  }

  /** Sets how long a closing source waits for its assignment handler and for leaving the group. */
  public ConsumerSettings<K, V> withCloseTimeout(Duration time) {
    return with(ConsumerTiming.CLOSE, time);
  }

  /** As {@link #withCloseTimeout(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withCloseTimeout(FiniteDuration time) {
    return withCloseTimeout(DurationConverters.toJava(time));
  }

  /** Sets the timeout of a commit. */
  public ConsumerSettings<K, V> withCommitTimeout(Duration time) {
    return with(ConsumerTiming.COMMIT, time);
  }

  /** As {@link #withCommitTimeout(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withCommitTimeout(FiniteDuration time) {
    return withCommitTimeout(DurationConverters.toJava(time));
  }

  /** Sets the duration of a commit from which a warning is logged. */
  public ConsumerSettings<K, V> withCommitWarning(Duration time) {
    return with(ConsumerTiming.COMMIT_WARNING, time);
  }

  /** As {@link #withCommitWarning(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withCommitWarning(FiniteDuration time) {
    return withCommitWarning(DurationConverters.toJava(time));
  }

  /** Commits the last offsets again at this interval, so that they don't expire. Zero is never. */
  public ConsumerSettings<K, V> withCommitRefreshInterval(Duration time) {
    return with(ConsumerTiming.COMMIT_REFRESH, time);
  }

  /** As {@link #withCommitRefreshInterval(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withCommitRefreshInterval(FiniteDuration time) {
    return withCommitRefreshInterval(DurationConverters.toJava(time));
  }

  /** Sets the timeout of a connection check, and of a request of {@code MetadataClient}. */
  public ConsumerSettings<K, V> withMetadataRequestTimeout(Duration time) {
    return with(ConsumerTiming.METADATA, time);
  }

  /** As {@link #withMetadataRequestTimeout(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withMetadataRequestTimeout(FiniteDuration time) {
    return withMetadataRequestTimeout(DurationConverters.toJava(time));
  }

  /**
   * Sets the duration of an assignment handler from which a warning is logged. It is also the time
   * limit of each call to {@link RestrictedConsumer}.
   */
  public ConsumerSettings<K, V> withPartitionHandlerWarning(Duration time) {
    return with(ConsumerTiming.HANDLER_WARNING, time);
  }

  /** As {@link #withPartitionHandlerWarning(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withPartitionHandlerWarning(FiniteDuration time) {
    return withPartitionHandlerWarning(DurationConverters.toJava(time));
  }

  /** Tunes Alpakka Kafka and has no effect here: a source doesn't poll. */
  public ConsumerSettings<K, V> withPollInterval(Duration time) {
    return this;
  }

  /** As {@link #withPollInterval(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withPollInterval(FiniteDuration time) {
    return this;
  }

  /** Tunes Alpakka Kafka and has no effect here: a source doesn't poll. */
  public ConsumerSettings<K, V> withPollTimeout(Duration time) {
    return this;
  }

  /** As {@link #withPollTimeout(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withPollTimeout(FiniteDuration time) {
    return this;
  }

  /**
   * Tunes Alpakka Kafka and has no effect here: a partition's source completes as soon as the
   * partition is revoked.
   */
  public ConsumerSettings<K, V> withWaitClosePartition(Duration time) {
    return this;
  }

  /** As {@link #withWaitClosePartition(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withWaitClosePartition(FiniteDuration time) {
    return this;
  }

  /** Tunes Alpakka Kafka and has no effect here: a transactional sink notifies its source. */
  public ConsumerSettings<K, V> withDrainingCheckInterval(Duration time) {
    return this;
  }

  /** As {@link #withDrainingCheckInterval(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withDrainingCheckInterval(FiniteDuration time) {
    return this;
  }

  /**
   * Tunes Alpakka Kafka and has no effect here: a source waits until it has found its start offset.
   */
  public ConsumerSettings<K, V> withPositionTimeout(Duration time) {
    return this;
  }

  /** As {@link #withPositionTimeout(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withPositionTimeout(FiniteDuration time) {
    return this;
  }

  /**
   * Tunes Alpakka Kafka and has no effect here: a source waits until it has found its start offset.
   */
  public ConsumerSettings<K, V> withOffsetForTimesTimeout(Duration time) {
    return this;
  }

  /** As {@link #withOffsetForTimesTimeout(Duration)}, for Scala. */
  public ConsumerSettings<K, V> withOffsetForTimesTimeout(FiniteDuration time) {
    return this;
  }

  /** The result of {@link #withEnrichCompletionStage}'s function, or these settings. */
  public CompletionStage<ConsumerSettings<K, V>> enriched() {
    return CompletableFuture.completedFuture(
            withEnrichCompletionStage(CompletableFuture::completedFuture))
        .thenCompose(values.enrich)
        .thenApply(ConsumerSettings::withVariablesResolved);
  }

  private ConsumerSettings<K, V> withVariablesResolved() {
    return getProperty("config.providers") == null
        ? this
        : withProperties(
            new AbstractConfig(new ConfigDef(), properties(), false).originalsStrings());
  }

  /** The brokers that were given, or else those in {@code bootstrap.servers}. */
  public Brokers brokers() {
    return values.brokers;
  }

  /** Null if {@code key.deserializer} names its class. */
  public Deserializer<K> keyDeserializer() {
    return keyDeserializer;
  }

  /** Null if {@code value.deserializer} names its class. */
  public Deserializer<V> valueDeserializer() {
    return valueDeserializer;
  }

  /** See {@link #withStopTimeout(Duration)}. */
  public Duration stopTimeout() {
    return values.timings.get(ConsumerTiming.STOP);
  }

  /** See {@link #withCommitTimeout(Duration)}. */
  public Duration commitTimeout() {
    return values.timings.get(ConsumerTiming.COMMIT);
  }

  /** See {@link #withCommitWarning(Duration)}. */
  public Duration commitTimeWarning() {
    return values.timings.get(ConsumerTiming.COMMIT_WARNING);
  }

  /** See {@link #withCommitRefreshInterval(Duration)}. */
  public Duration commitRefreshInterval() {
    return values.timings.get(ConsumerTiming.COMMIT_REFRESH);
  }

  /** See {@link #withPartitionHandlerWarning(Duration)}. */
  public Duration partitionHandlerWarning() {
    return values.timings.get(ConsumerTiming.HANDLER_WARNING);
  }

  /** See {@link #withCloseTimeout(Duration)}. */
  public Duration getCloseTimeout() {
    return values.timings.get(ConsumerTiming.CLOSE);
  }

  /** See {@link #withMetadataRequestTimeout(Duration)}. */
  public Duration getMetadataRequestTimeout() {
    return values.timings.get(ConsumerTiming.METADATA);
  }

  /** See {@link #withDispatcher}. */
  public String dispatcher() {
    return namesDispatcher() ? values.dispatcher : "akka.actor.default-blocking-io-dispatcher";
  }

  /** Whether a dispatcher was set, so that the deserializers run on it too. */
  public boolean namesDispatcher() {
    return values.dispatcher != null;
  }

  /** See {@link #withConnectionChecker}. */
  public ConnectionCheckerSettings connectionCheckerSettings() {
    return values.checker;
  }

  /** See {@link #withCompleteAtEndOffsets}. */
  public boolean completesAtEndOffsets() {
    return values.completesAtEndOffsets;
  }

  /** The group's id, if there is one. */
  public Optional<String> groupId() {
    return Optional.ofNullable(getProperty("group.id"));
  }

  /** The static member's name, if it has one. */
  public Optional<String> groupInstanceId() {
    return Optional.ofNullable(getProperty("group.instance.id"));
  }

  /**
   * For internal use: where to start in partitions without a committed offset.
   *
   * @hidden
   */
  public OffsetReset offsetReset() {
    return OffsetReset.of(property("auto.offset.reset").trim());
  }

  /** Whether records of open and aborted transactions are skipped. */
  public boolean isReadCommitted() {
    return "read_committed".equalsIgnoreCase(property("isolation.level").trim());
  }

  /** A property's value; null if it was not set. */
  public String getProperty(String name) {
    return values.properties.get(name);
  }

  /** The properties that were set, in the form that Kafka's clients take. */
  public Map<String, Object> getProperties() {
    return Map.copyOf(values.properties);
  }

  /** The properties that were set. */
  public Map<String, String> properties() {
    return Map.copyOf(values.properties);
  }

  /** A property's value, or its default. */
  public String property(String name) {
    return values.properties.getOrDefault(name, ConsumerProperties.defaultOf(name));
  }

  /** A property that is true or false. */
  public boolean isEnabled(String name) {
    return Boolean.parseBoolean(property(name).trim());
  }

  /** A property that is a number; at most {@link Integer#MAX_VALUE}. */
  public int number(String name) {
    try {
      return (int) Math.min(Long.parseLong(property(name).trim()), Integer.MAX_VALUE);
    } catch (NumberFormatException e) {
      throw new ConfigException(name, property(name), "It must be a number");
    }
  }

  /** New instances of the assignors, in the order of preference. */
  public List<ConsumerPartitionAssignor> assignors() {
    return ConsumerPartitionAssignor.getAssignorInstances(
        List.of(property("partition.assignment.strategy").trim().split("\\s*,\\s*")),
        getProperties());
  }
}
