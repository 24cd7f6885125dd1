package milena.schemas.api;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;
import milena.common.LibraryBridge;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import milena.schemas.api.ValidationFailures.Tally;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;

/**
 * Requests and serves a topic's {@link ValidationFailures}. The request is a tagged field of
 * DescribeProducers, which needs READ on the topic: a reason can name the keys in a JSON record.
 */
public record ValidationFailuresQuery(ValidationFailures failures)
    implements ApiHandler<ApiMessage> {
  private static final short VERSION = 0;

  /** Returns the sum and the latest reason of the brokers that respond. */
  public static CompletionStage<Optional<Tally>> send(
      String topic, Collection<Integer> brokers, BrokerClient sender) {
    return Responses.all(brokers.stream().map(broker -> send(topic, broker, sender)).toList())
        .thenApply(
            all -> all.stream().flatMap(Optional::stream).reduce(ValidationFailuresQuery::sum));
  }

  private static CompletionStage<Optional<Tally>> send(
      String topic, int broker, BrokerClient sender) {
    var request = TaggedField.VALIDATION_FAILURES.put(new DescribeProducersRequestData());
    LibraryBridge.topics(request).add(new TopicRequest().setName(topic));
    return sender
        .call(broker, request, VERSION)
        .thenApply(
            response ->
                Optional.ofNullable(TaggedField.VALIDATION_FAILURES.get(response))
                    .map(ValidationFailuresQuery::decode))
        .exceptionally(failure -> Optional.empty());
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(RequestContext context, ApiMessage request) {
    var response = new DescribeProducersResponseData();
    LibraryBridge.topics((DescribeProducersRequestData) request).stream()
        .findFirst()
        .flatMap(topic -> failures.of(topic.name()))
        .ifPresent(tally -> TaggedField.VALIDATION_FAILURES.put(response, encode(tally)));
    return CompletableFuture.completedFuture(response);
  }

  private static Tally sum(Tally one, Tally other) {
    Tally latest = one.lastTimeMs() > other.lastTimeMs() ? one : other;
    return new Tally(one.records() + other.records(), latest.lastReason(), latest.lastTimeMs());
  }

  private static byte[] encode(Tally tally) {
    byte[] reason = Utils.utf8(tally.lastReason());
    return ByteBuffer.allocate(2 * Long.BYTES + reason.length)
        .putLong(tally.records())
        .putLong(tally.lastTimeMs())
        .put(reason)
        .array();
  }

  private static Tally decode(byte[] field) {
    ByteBuffer bytes = ByteBuffer.wrap(field);
    long records = bytes.getLong();
    long lastTimeMs = bytes.getLong();
    return new Tally(records, Utils.utf8(bytes), lastTimeMs);
  }
}
