package milena.streams.core;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.ValidString.in;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Parses and validates a sink's producer properties as Kafka's producer does. The other properties
 * are for the link and for plugins.
 */
public final class SinkConfig extends AbstractConfig {
  /** The default of {@code max.request.size}: only the topic limits the size of a record. */
  public static final int ANY_SIZE = Integer.MAX_VALUE;

  private static final ConfigDef DEFINITION = new ConfigDef();

  static {
    define("acks", Type.STRING, "all", in("all", "-1", "0", "1"));
    define("enable.idempotence", Type.BOOLEAN, true, null);
    define("retries", Type.INT, Integer.MAX_VALUE, atLeast(0));
    define("batch.size", Type.INT, 64 << 10, atLeast(0));
    define("linger.ms", Type.LONG, 0L, atLeast(0));
    define("buffer.memory", Type.LONG, 32L << 20, atLeast(1));
    define("max.request.size", Type.INT, ANY_SIZE, atLeast(0));
    define("compression.type", Type.STRING, "none", in("none", "gzip", "snappy", "lz4", "zstd"));
    defineLevel(CompressionType.GZIP);
    defineLevel(CompressionType.LZ4);
    defineLevel(CompressionType.ZSTD);
    define("delivery.timeout.ms", Type.INT, 120_000, atLeast(0));
    define("request.timeout.ms", Type.INT, 30_000, atLeast(0));
    define("max.block.ms", Type.LONG, 60_000L, atLeast(0));
    define("max.in.flight.requests.per.connection", Type.INT, 5, atLeast(1));
    define("retry.backoff.ms", Type.LONG, 100L, atLeast(0));
    define("metadata.max.age.ms", Type.LONG, 300_000L, atLeast(0));
    define("metadata.max.idle.ms", Type.LONG, 300_000L, atLeast(0));
    define("metric.reporters", Type.LIST, JmxReporter.class.getName(), null);
    define("metrics.num.samples", Type.INT, 2, atLeast(1));
    define("metrics.sample.window.ms", Type.LONG, 30_000L, atLeast(0));
    define("transaction.timeout.ms", Type.INT, 60_000, null);
    define("key.serializer", Type.CLASS, null, null);
    define("value.serializer", Type.CLASS, null, null);
    define("partitioner.class", Type.CLASS, null, null);
    define("partitioner.ignore.keys", Type.BOOLEAN, false, null);
    define("interceptor.classes", Type.LIST, "", null);
  }

  private static void define(String name, Type type, Object byDefault, Validator validator) {
    DEFINITION.define(name, type, byDefault, validator, Importance.MEDIUM, "");
  }

  private static void defineLevel(CompressionType codec) {
    define(
        "compression." + codec.name + ".level",
        Type.INT,
        codec.defaultLevel(),
        codec.levelValidator());
  }

  /**
   * @throws ConfigException for an invalid value
   */
  public SinkConfig(Map<String, String> properties) {
    super(DEFINITION, properties, false);
    if (properties.containsKey("enable.idempotence")
        && getBoolean("enable.idempotence")
        && !isIdempotent()) {
      throw new ConfigException("enable.idempotence", true, "It needs acks=all and retries > 0");
    }
  }

  /**
   * Rejects a property that no sink can honour.
   *
   * @throws ConfigException with the reason
   */
  public static void requireSupported(String name, String value) {
    if (name.equals("transactional.id")) {
      throw new ConfigException(
          name, value, "Transactional.sink and Transactional.flow take it as a parameter");
    }
    if (name.equals("transaction.two.phase.commit.enable") && Boolean.parseBoolean(value.trim())) {
      throw new ConfigException(name, value, "A transactional sink commits its own transactions");
    }
    if (name.equals("partitioner.rack.aware") && Boolean.parseBoolean(value.trim())) {
      throw new ConfigException(name, value, "Set a partitioner.class that chooses by rack");
    }
  }

  /** The default of a property; null if it has none. */
  public static String defaultOf(String name) {
    ConfigDef.ConfigKey key = DEFINITION.configKeys().get(name);
    return key == null ? null : ConfigDef.convertToString(key.defaultValue, key.type);
  }

  /** 0, 1 or -1 for all. */
  public short acks() {
    return getString("acks").equals("all") ? -1 : Short.parseShort(getString("acks"));
  }

  /** Whether the leader detects duplicates by sequence numbers. */
  public boolean isIdempotent() {
    return getBoolean("enable.idempotence") && acks() == -1 && getInt("retries") > 0;
  }

  public Duration retryBackoff() {
    return Duration.ofMillis(getLong("retry.backoff.ms"));
  }

  /** Whether to repeat a request for metadata or a producer id, within {@code max.block.ms}. */
  public boolean mayRetry(RuntimeException cause, long waitedNanos) {
    return cause instanceof RetriableException
        && TimeUnit.NANOSECONDS.toMillis(waitedNanos) < getLong("max.block.ms");
  }

  public Compression compression() {
    return switch (getString("compression.type")) {
      case "gzip" -> Compression.gzip().level(getInt("compression.gzip.level")).build();
      case "lz4" -> Compression.lz4().level(getInt("compression.lz4.level")).build();
      case "zstd" -> Compression.zstd().level(getInt("compression.zstd.level")).build();
      default -> Compression.of(getString("compression.type")).build();
    };
  }
}
