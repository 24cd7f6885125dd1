package milena.schemas.api;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.broker.partition.PartitionReplica.Append;
import milena.common.ValidationConfig;
import milena.common.config.TopicSettings;
import milena.kafka.api.RequestBody;
import milena.kafka.api.RequestContext;
import milena.kafka.api.data.ProduceCheck;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.schemas.core.validation.BatchCheck;
import milena.schemas.runtime.SchemaRegistry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Validates batches on their way to the replica. A sender's batches for a topic are validated in
 * two queues, so they keep their order in each partition, and leave the other threads to other
 * senders and topics. The queues are bounded by the memory for requests.
 */
public final class CheckedAppends implements ProduceCheck {

  private static final String MAX_DECOMPRESSED = "max.decompressed.message.bytes";
  private static final int DEFAULT_MAX_RECORD_BYTES = 16 << 20;
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private static final int LANES_PER_TOPIC = 2;

  private record Lane(Object sender, String topic, int number) {}

  private final Supplier<SchemaRegistry> registry;
  private final EffectiveSettings settings;
  private final ValidationFailures failures;

  /** The last batch of each lane, until it has been passed on or rejected. */
  private final Map<Lane, CompletableFuture<Void>> lastPending = new ConcurrentHashMap<>();

  public CheckedAppends(
      Supplier<SchemaRegistry> registry, EffectiveSettings settings, ValidationFailures failures) {
    this.registry = registry;
    this.settings = settings;
    this.failures = failures;
  }

  /** Returns whether a topic's batches need validation, or could overtake batches that did. */
  @Override
  public boolean applies(ClusterImage image, String topic) {
    return ValidationConfig.isOn(configOf(image, topic)) || !lastPending.isEmpty();
  }

  @Override
  public Consumer<Append> before(
      Consumer<Append> replica,
      RequestContext context,
      ClusterImage image,
      TopicPartition partition) {
    return append -> {
      RecordBatches batches = new RecordBatches();
      batches.wrap(append.records());
      if (!batches.next() || batches.batch().compressionId() > CompressionType.ZSTD.id) {
        // The replica rejects anything but a single, well-formed batch.
        replica.accept(append);
        return;
      }
      RecordBatch batch = batches.batch();
      // Requests from within the node have no connection of their own.
      Lane lane =
          new Lane(
              context.body() == RequestBody.NONE ? batch.producerId() : context.connection(),
              partition.topic(),
              partition.partition() % LANES_PER_TOPIC);
      Map<String, String> own = configOf(image, partition.topic());
      if (ValidationConfig.isOn(own)) {
        BatchCheck check =
            new BatchCheck(
                partition.topic(), ValidationConfig.of(own), batch, maxRecordBytes(batch, own));
        validate(lane, new PendingValidation(registry.get(), check, failures, append, replica));
      } else if (lastPending.containsKey(lane)) {
        enqueue(lane, () -> DONE.thenRun(() -> replica.accept(append)));
      } else {
        replica.accept(append);
      }
    };
  }

  private void validate(Lane lane, PendingValidation validation) {
    if (lastPending.containsKey(lane) || !validation.passesAtOnce()) {
      enqueue(lane, validation::start);
    }
  }

  private void enqueue(Lane lane, Supplier<CompletableFuture<Void>> task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Objects.requireNonNullElse(lastPending.put(lane, done), DONE)
        .thenComposeAsync(previous -> task.get(), registry.get().validatorsOf(lane.sender()))
        .whenComplete(
            (result, failure) -> {
              lastPending.remove(lane, done);
              done.complete(null);
            });
  }

  /** Validation holds a whole record in the heap, so the setting's default is too high for it. */
  private int maxRecordBytes(RecordBatch batch, Map<String, String> own) {
    if (!batch.isCompressed()) {
      return Integer.MAX_VALUE;
    }
    Object bytes = TopicSettings.value(MAX_DECOMPRESSED, own, settings.broker().layers());
    return bytes.equals(TopicSettings.find(MAX_DECOMPRESSED).defaultValue())
        ? DEFAULT_MAX_RECORD_BYTES
        : (Integer) bytes;
  }

  private static Map<String, String> configOf(ClusterImage image, String topic) {
    return image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic));
  }
}
