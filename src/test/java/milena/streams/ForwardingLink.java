package milena.streams;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import org.apache.kafka.common.protocol.ApiMessage;

/** A link to real brokers, of which a test overrides single methods. */
class ForwardingLink implements BrokerLink {
  private final BrokerLink real;

  ForwardingLink(Brokers brokers) {
    this.real = brokers.link();
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    return real.call(broker, request, version, timeout);
  }

  @Override
  public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
    return real.read(broker, request);
  }

  @Override
  public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    return real.write(broker, request);
  }
}
