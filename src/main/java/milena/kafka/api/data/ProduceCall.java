package milena.kafka.api.data;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import milena.broker.partition.PartitionReplica.AppendListener;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.common.Keyed;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.record.BatchValidator.InvalidRecord;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Collects the results of one Produce request. Each replica fills its part of the response on its
 * own thread; the last one completes it.
 */
final class ProduceCall extends CompletableFuture<ProduceResponseData> {
  private static final short LEADER_HINTS_SINCE_VERSION = 10;

  /** The errors that persist until the producer or the topic is reconfigured. */
  private static final Set<Errors> CLIENTS_FAULTS =
      Set.of(
          Errors.MESSAGE_TOO_LARGE,
          Errors.RECORD_LIST_TOO_LARGE,
          Errors.CORRUPT_MESSAGE,
          Errors.INVALID_RECORD,
          Errors.INVALID_TIMESTAMP);

  private final RequestContext context;
  private final short acks;
  private final ProduceResponseData response = new ProduceResponseData();
  private final ImageSource images;

  /** The parts without a response, and one more until {@link #allSent}. */
  private final AtomicInteger missing = new AtomicInteger(1);

  private volatile Errors anyError = Errors.NONE;

  ProduceCall(RequestContext context, short acks, ImageSource images) {
    this.context = context;
    this.acks = acks;
    this.images = images;
  }

  /** Adds a topic to the response. */
  TopicProduceResponse topic(TopicProduceData data) {
    TopicProduceResponse topic =
        new TopicProduceResponse().setName(data.name()).setTopicId(data.topicId());
    Keyed.add(response.responses(), topic);
    return topic;
  }

  /** Adds a partition to the response, which then waits for it. */
  Part part(TopicProduceResponse topic, int partition) {
    PartitionProduceResponse response =
        new PartitionProduceResponse().setIndex(partition).setBaseOffset(-1);
    topic.partitionResponses().add(response);
    missing.incrementAndGet();
    return new Part(response);
  }

  /** No further part follows. The call completes with the response, or with null for acks=0. */
  ProduceCall allSent() {
    oneDone(Errors.NONE);
    return this;
  }

  private void oneDone(Errors error) {
    if (error != Errors.NONE) {
      anyError = error;
    }
    if (missing.decrementAndGet() > 0) {
      return;
    }
    if (acks == 0 && anyError != Errors.NONE) {
      // Closing the connection is the only way to report an error with acks=0.
      completeExceptionally(new ConnectionClosing("Produce with acks=0 failed: " + anyError));
      return;
    }
    if (anyError != Errors.NONE) {
      if (CLIENTS_FAULTS.contains(anyError)) {
        context.connection().denied("its records are rejected with " + anyError);
      }
      addLeaderHints();
    }
    complete(acks == 0 ? null : response);
  }

  private void addLeaderHints() {
    if (context.apiVersion() < LEADER_HINTS_SINCE_VERSION) {
      return;
    }
    // The leader may have changed while the request waited for the followers.
    ClusterImage image = images.current();
    for (var topicResponse : response.responses()) {
      for (var part : topicResponse.partitionResponses()) {
        if (part.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()) {
          TopicImage topic = image.topic(topicResponse.name(), topicResponse.topicId());
          LeaderHint.of(image, topic, part.index(), context.listenerName()).addTo(response, part);
        }
      }
    }
  }

  /** One partition's part of the response. */
  final class Part implements AppendListener {
    private final PartitionProduceResponse reply;

    /** Runs before the part fails with a retriable error; mostly null. */
    Runnable onRetriable;

    private Part(PartitionProduceResponse response) {
      this.reply = response;
    }

    void rejected(Errors error) {
      reply.setErrorCode(error.code());
      done(error);
    }

    private void done(Errors error) {
      if (onRetriable != null && error.exception() instanceof RetriableException) {
        onRetriable.run();
      }
      oneDone(error);
    }

    @Override
    public void released() {
      context.body().release();
    }

    @Override
    public void completed(AppendResult result) {
      reply
          .setErrorCode(result.error().code())
          .setErrorMessage(result.message())
          .setBaseOffset(result.baseOffset())
          .setLogAppendTimeMs(result.logAppendTimeMs())
          .setLogStartOffset(result.logStartOffset());
      for (InvalidRecord error : result.recordErrors()) {
        reply
            .recordErrors()
            .add(
                new BatchIndexAndErrorMessage()
                    .setBatchIndex(error.index())
                    .setBatchIndexErrorMessage(error.message()));
      }
      done(result.error());
    }
  }
}
