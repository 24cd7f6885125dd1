package milena.streams;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import org.apache.kafka.common.protocol.ApiMessage;

/** A link that counts requests, and whose brokers may never respond. */
final class CountingLink implements BrokerLink {
  final AtomicInteger reads = new AtomicInteger();
  final AtomicInteger writes = new AtomicInteger();
  final AtomicInteger largestResponse = new AtomicInteger();
  private final BrokerLink real;
  private final boolean isStalled;

  /**
   * @param isStalled whether writes get no response
   */
  CountingLink(Brokers brokers, boolean isStalled) {
    this.real = brokers.link();
    this.isStalled = isStalled;
  }

  Brokers brokers() {
    return new Brokers(this);
  }

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    return real.call(broker, request, version, timeout);
  }

  @Override
  public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
    reads.incrementAndGet();
    return real.read(broker, request)
        .thenApply(
            response -> {
              largestResponse.accumulateAndGet(response.records().remaining(), Math::max);
              return response;
            });
  }

  @Override
  public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    writes.incrementAndGet();
    return isStalled ? new CompletableFuture<>() : real.write(broker, request);
  }
}
