package milena.streams.link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionView;
import milena.broker.reading.FetchIsolation;
import milena.broker.reading.PartitionReader;
import milena.broker.reading.ReadRecords;
import milena.broker.reading.ReadResult;
import milena.common.ValidationConfig;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.record.AppendOrigin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Serves streams on behalf of this node's broker. Reads use the published views, and wait for a
 * change if there are no records. Writes go to the replica's actor; those of transactions are
 * Produce requests, since the broker adds the partition to the transaction first. So are writes to
 * a topic with schema validation.
 *
 * @param maxReadBytes maximum size of a response ({@code fetch.max.bytes}), except that the first
 *     batch is always whole
 * @param blocking runs reads from the disk
 */
public record LocalBroker(
    int id,
    PartitionRegistry registry,
    BrokerApis apis,
    int maxReadBytes,
    Executor blocking,
    ImageSource images) {
  /** Additional time for a replica after its deadline, before it counts as failed. */
  private static final int GRACE_MS = 2_000;

  /** How long a read waits for remote storage: less than its sender waits for the network. */
  private static final int STORE_WAIT_MS = 4_000;

  /** The first version with topic ids; since version 12, the broker adds the partition. */
  private static final short PRODUCE_VERSION = 13;

  CompletionStage<ApiMessage> call(String clientId, ApiMessage request, short version) {
    return apis.handle(clientId, version, request).thenApply(response -> response);
  }

  CompletionStage<WriteResponse> write(WriteRequest request) {
    // The sender may have to send the batch again, so the replica must change only a copy.
    ByteBuffer batch = request.batch().asReadOnlyBuffer();
    return (request.transactionalId() == null && !isValidated(request)
            ? append(request, batch)
            : produce(request, batch))
        .toCompletableFuture()
        .completeOnTimeout(
            WriteResponse.rejected(Errors.REQUEST_TIMED_OUT),
            (long) request.timeoutMs() + GRACE_MS,
            TimeUnit.MILLISECONDS);
  }

  private boolean isValidated(WriteRequest request) {
    ClusterImage image = images.current();
    TopicImage topic = image.topic(request.partition().topicId());
    return topic != null
        && ValidationConfig.isOn(
            image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic.name())));
  }

  private CompletionStage<WriteResponse> produce(WriteRequest request, ByteBuffer batch) {
    PartitionProduceData partition =
        new PartitionProduceData()
            .setIndex(request.partition().partition())
            .setRecords(MemoryRecords.readableRecords(batch));
    TopicProduceData topic =
        new TopicProduceData()
            .setTopicId(request.partition().topicId())
            .setPartitionData(List.of(partition));
    ProduceRequestData produce =
        new ProduceRequestData()
            .setTransactionalId(request.transactionalId())
            // With acks=0, there would be no response to return.
            .setAcks(request.acks() == 0 ? 1 : request.acks())
            .setTimeoutMs(request.timeoutMs())
            .setTopicData(new TopicProduceDataCollection(List.of(topic).iterator()));
    return apis.handle(null, PRODUCE_VERSION, produce)
        .thenApply(
            response -> {
              PartitionProduceResponse produced =
                  ((ProduceResponseData) response)
                      .responses()
                      .iterator()
                      .next()
                      .partitionResponses()
                      .get(0);
              return new WriteResponse(
                  Errors.forCode(produced.errorCode()),
                  produced.errorMessage(),
                  produced.baseOffset(),
                  produced.logAppendTimeMs());
            });
  }

  private CompletionStage<WriteResponse> append(WriteRequest request, ByteBuffer batch) {
    PartitionHandle handle = registry.find(request.partition());
    if (handle == null) {
      registry.rejectedFirstBatches().add(request.partition(), batch, System.nanoTime());
      return done(WriteResponse.rejected(Errors.NOT_LEADER_OR_FOLLOWER));
    }
    if (Topic.isInternal(handle.view().name().topic())) {
      return done(WriteResponse.rejected(Errors.INVALID_TOPIC_EXCEPTION));
    }
    CompletableFuture<WriteResponse> response = new CompletableFuture<>();
    handle
        .replica()
        .tell(
            new Append(
                batch,
                request.acks(),
                AppendOrigin.CLIENT,
                -1,
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.timeoutMs()),
                result ->
                    response.complete(
                        new WriteResponse(
                            result.error(),
                            result.message(),
                            result.baseOffset(),
                            result.logAppendTimeMs()))));
    return response;
  }

  CompletionStage<ReadResponse> read(ReadRequest request) {
    PartitionHandle handle = registry.find(request.partition());
    if (handle == null) {
      return done(ReadResponse.empty(Errors.NOT_LEADER_OR_FOLLOWER, -1));
    }
    PartitionView view = handle.view();
    PartitionReader reader = new PartitionReader(handle, view, isolation(request));
    Errors error = check(reader, request);
    if (error != Errors.NONE) {
      return done(ReadResponse.empty(error, highWatermark(reader, request)));
    }
    if (request.offset() < reader.end()) {
      return CompletableFuture.supplyAsync(() -> readBlocking(handle, request), blocking)
          .thenCompose(Function.identity());
    }
    if (request.maxWaitMs() <= 0) {
      return done(ReadResponse.empty(Errors.NONE, highWatermark(reader, request)));
    }
    return new ParkedRead(handle, request).start();
  }

  private static Errors check(PartitionReader reader, ReadRequest request) {
    int epoch = reader.view().leaderEpoch();
    if (request.leaderEpoch() < 0 || request.leaderEpoch() == epoch) {
      return reader.checkLeader(request.offset());
    }
    return request.leaderEpoch() < epoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
  }

  private static FetchIsolation isolation(ReadRequest request) {
    return FetchIsolation.ofConsumer(request.committedOnly(), request.includesWaiting());
  }

  /**
   * Always waits for downloads: a response without records or an error means that there are none.
   */
  private CompletionStage<ReadResponse> readBlocking(PartitionHandle handle, ReadRequest request) {
    PartitionReader reader = new PartitionReader(handle, handle.view(), isolation(request));
    Errors error = check(reader, request);
    if (error != Errors.NONE) {
      return done(ReadResponse.empty(error, highWatermark(reader, request)));
    }
    int maxBytes = Math.max(0, Math.min(request.maxBytes(), maxReadBytes));
    return reader
        .readWhenLoaded(request.offset(), maxBytes, STORE_WAIT_MS, blocking)
        .thenApply(result -> toResponse(reader, result, highWatermark(reader, request)));
  }

  private static long highWatermark(PartitionReader reader, ReadRequest request) {
    return reader.isolation().highWatermark(reader.view(), request.offset());
  }

  private static ReadResponse toResponse(
      PartitionReader reader, ReadResult result, long highWatermark) {
    if (result instanceof ReadResult.Failed failed) {
      return ReadResponse.empty(failed.error(), highWatermark);
    }
    try (ReadRecords records = result.orThrow()) {
      return new ReadResponse(Errors.NONE, highWatermark, records.aborted(), records.takeBytes());
    } catch (IOException e) {
      return ReadResponse.empty(reader.errorOf(e), highWatermark);
    }
  }

  private static <T> CompletionStage<T> done(T response) {
    return CompletableFuture.completedFuture(response);
  }

  /** A read that waits for records, a change of the leader, or its timeout. */
  private final class ParkedRead implements PartitionHandle.Watcher {
    private final PartitionHandle handle;
    private final ReadRequest request;
    private final CompletableFuture<Void> due = new CompletableFuture<>();

    ParkedRead(PartitionHandle handle, ReadRequest request) {
      this.handle = handle;
      this.request = request;
    }

    CompletionStage<ReadResponse> start() {
      CompletableFuture<ReadResponse> response =
          due.completeOnTimeout(null, request.maxWaitMs(), TimeUnit.MILLISECONDS)
              .thenComposeAsync(
                  over -> {
                    handle.unwatch(this);
                    return readBlocking(handle, request);
                  },
                  blocking);
      handle.watch(this);
      published(handle.view());
      return response;
    }

    @Override
    public void published(PartitionView view) {
      if (!view.leading() || request.offset() < isolation(request).end(view)) {
        due.complete(null);
      }
    }

    @Override
    public boolean awaitsCommits() {
      return true;
    }

    @Override
    public void stopped() {
      due.complete(null);
    }
  }
}
