package milena.client.network;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Describes a request, which is sent in the latest version that both sides support.
 *
 * @param waitMs how long the broker may hold it back on purpose
 * @param deadlineMs when it fails without a response
 * @param response null for a Produce with acks=0
 */
public record NetworkCall(
    AbstractRequest.Builder<?> request,
    boolean expectsResponse,
    int waitMs,
    long deadlineMs,
    CompletableFuture<AbstractResponse> response) {

  private static final short METADATA_VERSION = 12;

  /** The first versions with the transaction protocol of KIP-890. */
  private static final short TRANSACTIONS_V2_VERSION = 5;

  private static final short TRANSACTIONS_V2_PRODUCE_VERSION = 12;

  /** A version that lacks an essential field fails the call with an UnsupportedVersionException. */
  public static NetworkCall of(ApiMessage message, short latestVersion, long deadlineMs) {
    return new NetworkCall(
        builder(message, latestVersion),
        !(message instanceof ProduceRequestData produce && produce.acks() == 0),
        waitMs(message),
        deadlineMs,
        new CompletableFuture<>());
  }

  /** Requests the cluster's id and its brokers in service. */
  public static NetworkCall brokers(long deadlineMs) {
    return of(new MetadataRequestData().setTopics(List.of()), METADATA_VERSION, deadlineMs);
  }

  ApiKeys api() {
    return request.apiKey();
  }

  public CompletableFuture<ApiMessage> responseData() {
    return response.thenApply(body -> body == null ? null : body.data());
  }

  private static int waitMs(ApiMessage message) {
    if (message instanceof FetchRequestData fetch) {
      return fetch.maxWaitMs();
    }
    return message instanceof ShareFetchRequestData fetch ? fetch.maxWaitMs() : 0;
  }

  private static short oldestVersion(ApiKeys api, ApiMessage message) {
    if (message instanceof ProduceRequestData produce && produce.transactionalId() != null) {
      return TRANSACTIONS_V2_PRODUCE_VERSION;
    }
    return api == ApiKeys.END_TXN || api == ApiKeys.TXN_OFFSET_COMMIT
        ? TRANSACTIONS_V2_VERSION
        : api.oldestVersion();
  }

  static AbstractRequest.Builder<?> builder(ApiMessage message, short latestVersion) {
    ApiKeys api = ApiKeys.forId(message.apiKey());
    return new AbstractRequest.Builder<AbstractRequest>(
        api, oldestVersion(api, message), latestVersion) {
      @Override
      public AbstractRequest build(short version) {
        return new AbstractRequest(api, version) {
          @Override
          public ApiMessage data() {
            return message;
          }

          @Override
          public AbstractResponse getErrorResponse(int throttleTimeMs, Throwable cause) {
            throw new UnsupportedOperationException("Only brokers create responses");
          }
        };
      }
    };
  }
}
