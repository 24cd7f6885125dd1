package milena.streams.port;

import java.util.List;
import milena.client.network.BrokerLanes;
import milena.client.network.Network;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;

/** Adds a stream's two connections for fetches, and one for writes, to those for calls. */
final class StreamLanes extends BrokerLanes {
  final FetchLane fetches;
  final ProduceLane writes;

  StreamLanes(
      Network network, Node node, KnownTopics topics, ReadReplicas replicas, ClusterCheck cluster) {
    super(
        network,
        node,
        node.host() + ":" + node.port(),
        metadata -> cluster.verify(node, metadata.clusterId()));
    var forFetches = List.of(newConnection("fetch"), newConnection("fetch"));
    this.fetches = add(new FetchLane(forFetches, topics, replicas, network.config()));
    this.writes = add(new ProduceLane(newConnection("produce"), topics, network.config()));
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
