package milena.streams.port;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import milena.client.Calls;
import milena.client.network.Network;
import milena.client.network.NetworkCall;
import milena.client.network.NetworkLoop;
import milena.client.network.PortConfig;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.protocol.ApiMessage;

/** Links one stream to the brokers over the Kafka port. */
final class PortLink extends NetworkLoop<Router> implements BrokerLink {

  /**
   * Limit of a response beyond {@code fetch.max.bytes}. It keeps a client without TLS from taking
   * the alert of a TLS port for the length of a response of 336 MiB.
   */
  private static final int OVERSIZE_BYTES_MAX = 256 * 1024 * 1024;

  PortLink(PortConfig config, String name) {
    super(
        () ->
            new BrokerNotAvailableException("The stream's connections to the brokers are closed"));
    String clientId =
        config.getString("client.id").isEmpty() ? name : config.getString("client.id");
    long responseBytesMax = (long) config.getInt("fetch.max.bytes") + OVERSIZE_BYTES_MAX;
    execute(() -> connect(Network.create(config, clientId, responseBytesMax), Router::new));
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    long deadlineMs = System.currentTimeMillis() + timeout.toMillis();
    // The thread enforces the deadline too, but not while it logs in or resolves a name.
    return Calls.within(
        timeout,
        submit(router -> router.call(broker, NetworkCall.of(request, version, deadlineMs))));
  }

  @Override
  public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
    return submit(router -> router.read(broker, request));
  }

  @Override
  public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    return submit(router -> router.write(broker, request));
  }
}
