package milena.streams.port;

import java.util.List;
import milena.client.ClientWarnings;
import milena.client.network.BrokerLanes;
import milena.client.network.Network;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.LoggerFactory;

/** Adds a stream's two connections for fetches, and one for writes, to those for calls. */
final class StreamLanes extends BrokerLanes {
  final FetchLane fetches;
  final ProduceLane writes;
  private final ClientWarnings warnings =
      new ClientWarnings(LoggerFactory.getLogger(StreamLanes.class));
  private final String stream;

  StreamLanes(
      Network network, Node node, KnownTopics topics, ReadReplicas replicas, ClusterCheck cluster) {
    super(
        network,
        node,
        node.host() + ":" + node.port(),
        metadata -> cluster.verify(node, metadata.clusterId()));
    String clientId = network.config().getString("client.id");
    this.stream = clientId.isEmpty() ? "A stream" : "The stream " + clientId;
    var forFetches = List.of(newConnection("fetch"), newConnection("fetch"));
    this.fetches = add(new FetchLane(forFetches, topics, replicas, network.config()));
    this.writes = add(new ProduceLane(newConnection("produce"), topics, network.config()));
  }

  @Override
  protected void onConnectionFailed(KafkaException cause) {
    warnings.warn(
        cause instanceof AuthenticationException
            ? "%s can't authenticate with the broker at %s (%s). Check its credentials and its sasl.* and ssl.* properties"
                .formatted(stream, name(), cause.getMessage())
            : "%s can't reach a broker, and keeps trying: %s"
                .formatted(stream, cause.getMessage()));
  }

  void closeFetchSessions(long nowMs) {
    fetches.close(nowMs).forEach(this::callBeforeClose);
  }

  @Override
  protected KafkaException unsupported(ApiKeys api, UnsupportedVersionException cause) {
    return new UnsupportedVersionException(
        ("The broker at %s has no version of %s that this stream can use. Streams need Kafka 3.0,"
                + " and 4.0 for transactions. %s")
            .formatted(name(), api.name, cause.getMessage()));
  }
}
