package milena.streams.link;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/** Passes every request to another link, which the implementation chooses for each request. */
public interface DelegatingLink extends BrokerLink {
  <T> CompletionStage<T> delegate(Function<BrokerLink, CompletionStage<T>> request);

  @Override
  default CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    return delegate(link -> link.call(broker, request, version, timeout));
  }

  @Override
  default CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
    return delegate(link -> link.read(broker, request));
  }

  @Override
  default CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    return delegate(link -> link.write(broker, request));
  }
}
