package milena.streams.port;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Describes a request, which is sent in the latest version that both sides support. A version that
 * lacks one of its essential fields fails it with an UnsupportedVersionException.
 *
 * @param waitMs how long the broker may hold it back on purpose
 * @param deadlineMs when it fails without a response
 * @param response null for a Produce with acks=0
 */
record Request(
    ApiMessage message,
    short oldestVersion,
    short latestVersion,
    int waitMs,
    long deadlineMs,
    CompletableFuture<ApiMessage> response) {

  private static final short METADATA_VERSION = 12;

  /** The first version of EndTxn and TxnOffsetCommit with the transaction protocol of KIP-890. */
  private static final short TRANSACTIONS_V2_VERSION = 5;

  /** A call of the engine, which names the latest version. */
  static Request of(ApiMessage message, short version, long deadlineMs) {
    ApiKeys api = ApiKeys.forId(message.apiKey());
    boolean isTransactional = api == ApiKeys.END_TXN || api == ApiKeys.TXN_OFFSET_COMMIT;
    return new Request(
        message,
        isTransactional ? TRANSACTIONS_V2_VERSION : api.oldestVersion(),
        version,
        message instanceof ShareFetchRequestData fetch ? fetch.maxWaitMs() : 0,
        deadlineMs,
        new CompletableFuture<>());
  }

  /** Asks for the cluster's id and its brokers in service. */
  static Request brokers(long deadlineMs) {
    return of(new MetadataRequestData().setTopics(List.of()), METADATA_VERSION, deadlineMs);
  }

  ApiKeys api() {
    return ApiKeys.forId(message.apiKey());
  }

  boolean expectsResponse() {
    return !(message instanceof ProduceRequestData produce && produce.acks() == 0);
  }

  AbstractRequest.Builder<AbstractRequest> builder() {
    return new AbstractRequest.Builder<>(api(), oldestVersion, latestVersion) {
      @Override
      public AbstractRequest build(short version) {
        return new AbstractRequest(api(), version) {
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
