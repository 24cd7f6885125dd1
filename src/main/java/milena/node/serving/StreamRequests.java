package milena.node.serving;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.data.RecordsResponse;
import milena.kafka.api.data.RecordsSlice;
import milena.log.LogSlice;
import milena.streams.link.BrokerApis;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Serves Kafka's requests for streams inside the cluster. A share session ends with its connection,
 * and these streams have none. So each member of a share group gets a substitute, which closes when
 * the member falls silent.
 */
final class StreamRequests implements BrokerApis {
  /** Four times the interval in which a share source renews its locks. */
  private static final long SILENCE_MS = 60_000;

  private record Member(InProcessConnection connection, Future<?> expiry) {}

  private final InProcessConnection shared;
  private final Function<ApiKeys, ApiHandler<ApiMessage>> handlers;
  private final Executor blocking;

  /** By group and member id; owned by the event loop. */
  private final Map<List<String>, Member> members = new HashMap<>();

  /**
   * @param blocking runs reads from the disk
   */
  StreamRequests(
      InProcessConnection shared,
      Function<ApiKeys, ApiHandler<ApiMessage>> handlers,
      Executor blocking) {
    this.shared = shared;
    this.handlers = handlers;
    this.blocking = blocking;
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(
      String clientId, short version, ApiMessage request) {
    List<String> member;
    if (request instanceof ShareFetchRequestData fetch) {
      member = List.of(fetch.groupId(), fetch.memberId());
    } else if (request instanceof ShareAcknowledgeRequestData acknowledge) {
      member = List.of(acknowledge.groupId(), acknowledge.memberId());
    } else {
      return shared.send(handlers, clientId, version, request);
    }
    try {
      return CompletableFuture.supplyAsync(
              () -> connectionOf(member).send(handlers, clientId, version, request),
              shared.eventLoop())
          .thenCompose(response -> response.thenCompose(this::withRecordsInHeap));
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(stopping());
    }
  }

  private InProcessConnection connectionOf(List<String> key) {
    Member known = members.get(key);
    if (known != null) {
      known.expiry.cancel(false);
    }
    InProcessConnection connection =
        known != null ? known.connection : shared.another(shared.id() + key);
    Runnable close = () -> members.remove(key).connection.closed().complete(null);
    Future<?> expiry = shared.eventLoop().schedule(close, SILENCE_MS, TimeUnit.MILLISECONDS);
    members.put(key, new Member(connection, expiry));
    return connection;
  }

  private CompletionStage<ApiMessage> withRecordsInHeap(ApiMessage response) {
    if (!(response instanceof RecordsResponse files)) {
      return CompletableFuture.completedFuture(response);
    }
    try {
      return CompletableFuture.supplyAsync(() -> read(files), blocking);
    } catch (RejectedExecutionException e) {
      files.close();
      throw stopping();
    }
  }

  private static ApiMessage read(RecordsResponse files) {
    try (files) {
      ShareFetchResponseData response = (ShareFetchResponseData) files;
      for (var topic : response.responses()) {
        for (var partition : topic.partitions()) {
          if (partition.records() instanceof RecordsSlice slice) {
            try (LogSlice whole = slice.take()) {
              partition.setRecords(MemoryRecords.readableRecords(whole.readBatches()));
            }
          }
        }
      }
      return response;
    } catch (IOException e) {
      throw new KafkaStorageException(e);
    }
  }

  private static NetworkException stopping() {
    return new NetworkException("The broker is stopping");
  }
}
