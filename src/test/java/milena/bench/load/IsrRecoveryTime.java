package milena.bench.load;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Prints the milliseconds until all partitions are led by other brokers than the absent one, or
 * until all their replicas are in sync.
 *
 * <pre>IsrRecoveryTime SERVER BEGAN [ABSENT-BROKER]</pre>
 *
 * BEGAN is in milliseconds since 1970.
 */
public final class IsrRecoveryTime {
  private static final short METADATA = 12;
  private static final long POLL_MS = 500;

  private IsrRecoveryTime() {}

  public static void main(String[] args) throws Exception {
    Predicate<MetadataResponsePartition> isDone =
        args.length > 2
            ? each -> each.leaderId() >= 0 && each.leaderId() != Integer.parseInt(args[2])
            : each -> each.isrNodes().size() == each.replicaNodes().size();
    try (WireConnections wire = new WireConnections(args[0])) {
      WireConnections.Peer peer = wire.connect();
      wire.start();
      while (!metadata(peer).topics().stream()
          .allMatch(topic -> topic.partitions().stream().allMatch(isDone))) {
        Thread.sleep(POLL_MS);
      }
      System.out.println(System.currentTimeMillis() - Long.parseLong(args[1]));
    }
  }

  private static MetadataResponseData metadata(WireConnections.Peer peer) throws Exception {
    CompletableFuture<MetadataResponseData> answer = new CompletableFuture<>();
    byte[] all =
        WireConnections.frame(
            ApiKeys.METADATA, METADATA, new MetadataRequestData().setTopics(null));
    peer.send(
        ApiKeys.METADATA,
        METADATA,
        (body, nanos) ->
            answer.complete(new MetadataResponseData(new ByteBufferAccessor(body), METADATA)),
        ByteBuffer.wrap(all));
    return answer.get(60, TimeUnit.SECONDS);
  }
}
