package milena.streams.link;

import akka.actor.typed.ActorRef;
import akka.util.ByteString;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.client.Calls;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Links a broker to all brokers. It calls itself directly, and all others through their gateways.
 *
 * @param responses the pending responses of {@code others}
 * @param clientId the client id that brokers see
 */
public record MemberLink(
    ActorRef<StreamLink.Command> others,
    PendingResponses responses,
    LocalBroker own,
    String clientId)
    implements BrokerLink {
  /** Additional time for the network, beyond the broker's timeout. */
  private static final Duration NETWORK_TIME = Duration.ofSeconds(5);

  private boolean isOwn(int broker) {
    return broker == own.id() || broker == ANY;
  }

  @Override
  public BrokerLink open(Map<String, String> properties) {
    String id = properties.getOrDefault("client.id", "");
    return id.isEmpty() ? this : new MemberLink(others, responses, own, id);
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    if (isOwn(broker)) {
      return Calls.within(timeout, own.call(clientId, request, version));
    }
    short api = request.apiKey();
    ByteString payload = Payloads.of(new Payloads.Call(clientId, version, request));
    return Calls.within(timeout, send(broker, payload, timeout))
        .thenApply(bytes -> Payloads.called(bytes, api, version));
  }

  @Override
  public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
    return isOwn(broker)
        ? own.read(request)
        : send(broker, Payloads.of(request), NETWORK_TIME.plusMillis(request.maxWaitMs()))
            .thenApply(Payloads::readResponse);
  }

  @Override
  public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    return isOwn(broker)
        ? own.write(request)
        : send(broker, Payloads.of(request), NETWORK_TIME.plusMillis(request.timeoutMs()))
            .thenApply(Payloads::writeResponse);
  }

  private CompletableFuture<ByteString> send(int broker, ByteString request, Duration timeout) {
    CompletableFuture<ByteString> done = responses.next();
    others.tell(new StreamLink.Send(broker, request, timeout, done));
    return done;
  }
}
