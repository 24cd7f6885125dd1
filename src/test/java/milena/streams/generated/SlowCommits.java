package milena.streams.generated;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Delays the responses to commits, on any kind of link. */
record SlowCommits(BrokerLink link, int delayMs) implements BrokerLink {
  private static final Set<ApiKeys> COMMITS =
      Set.of(ApiKeys.OFFSET_COMMIT, ApiKeys.TXN_OFFSET_COMMIT, ApiKeys.END_TXN);

  @Override
  public CompletionStage<ApiMessage> call(
      int broker, ApiMessage request, short version, Duration timeout) {
    CompletionStage<ApiMessage> response = link.call(broker, request, version, timeout);
    return COMMITS.contains(ApiKeys.forId(request.apiKey()))
        ? response.thenApplyAsync(
            same -> same,
            CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run))
        : response;
  }

  @Override
  public CompletionStage<ReadResponse> read(int broker, ReadRequest request) {
    return link.read(broker, request);
  }

  @Override
  public CompletionStage<WriteResponse> write(int broker, WriteRequest request) {
    return link.write(broker, request);
  }

  @Override
  public BrokerLink open(Map<String, String> properties) {
    return new SlowCommits(link.open(properties), delayMs);
  }

  @Override
  public void close() {
    link.close();
  }
}
