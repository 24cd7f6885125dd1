package milena.schemas.cli;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import milena.cli.client.ClusterOptions;
import milena.cli.client.CommandFailure;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.view.RecordDecoder;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Utils;

/** Decodes records for {@code consume}. It connects to nothing until a record names a schema. */
public final class OutputDecoder implements AutoCloseable {
  private static final long RETRY_AFTER_NS = TimeUnit.SECONDS.toNanos(30);

  private final RegistryOption registry;
  private final ClusterOptions cluster;
  private final Consumer<String> warnings;
  private final RecordDecoder decoder = new RecordDecoder(this::lookUp);

  /** Null until the first lookup. */
  private SchemaLookup schemas;

  /** The latest failed lookup, or null. */
  private CommandFailure failure;

  private long retryAtNs = System.nanoTime();

  /**
   * @param warnings receives the first failed lookup
   */
  public OutputDecoder(RegistryOption registry, ClusterOptions cluster, Consumer<String> warnings) {
    this.registry = registry;
    this.cluster = cluster;
    this.warnings = warnings;
  }

  /** Returns the key or value as JSON, or nothing if it must be printed raw. */
  public Optional<String> toJson(ConsumerRecord<byte[], byte[]> record, boolean isKey) {
    ByteBuffer data = Utils.wrapNullable(isKey ? record.key() : record.value());
    try {
      return decoder.toJson(record.topic(), data, record.headers().toArray(), isKey);
    } catch (CommandFailure e) {
      return Optional.empty();
    }
  }

  /** Throws if the registry is unavailable, so that the decoder doesn't cache the result. */
  private Optional<ParsedSchema> lookUp(Framing framing, String subject) {
    if (System.nanoTime() - retryAtNs < 0) {
      throw failure;
    }
    try {
      if (schemas == null) {
        schemas = SchemaLookup.of(registry, cluster);
      }
      return schemas.namedBy(framing, subject);
    } catch (CommandFailure e) {
      if (failure == null) {
        warnings.accept("Some records can't be decoded. " + e.getMessage());
      }
      failure = e;
      if (e instanceof RegistryClient.ErrorResponse response && response.status < 500) {
        return Optional.empty();
      }
      retryAtNs = System.nanoTime() + RETRY_AFTER_NS;
      throw e;
    }
  }

  @Override
  public void close() {
    if (schemas != null) {
      schemas.close();
    }
  }
}
