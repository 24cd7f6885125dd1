package milena.node;

import akka.actor.typed.Props;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import milena.broker.share.state.ShareStateUpkeep;
import milena.broker.share.state.ShareStates;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestSender;
import milena.kafka.api.group.CoordinatorTopic;
import milena.kafka.api.share.state.ShareStateClient;
import milena.kafka.api.share.state.ShareStateHandler;
import milena.kafka.client.BrokerConnections;
import milena.kafka.client.BrokerRequests;

/**
 * The share coordinator's APIs.
 *
 * @param states asks the coordinators on all brokers
 */
record ShareStateApis(List<ApiHandler<?>> handlers, ShareStates states) {
  /** Groups are spread over so many connections to each broker. */
  private static final int CONNECTIONS = 4;

  /**
   * @param topic stores the states
   */
  static ShareStateApis of(NodeParts parts, BrokerConnections connections, CoordinatorTopic topic) {
    List<RequestSender> senders =
        Stream.<RequestSender>generate(
                () ->
                    new BrokerRequests(
                        connections, parts.images(), parts.config().listeners().interBroker()))
            .limit(CONNECTIONS)
            .toList();
    parts
        .system()
        .systemActorOf(
            ShareStateUpkeep.create(
                parts.coordinators().shareStates(),
                parts.images(),
                parts.registry(),
                Duration.ofMillis(parts.config().shareState().pruneMs())),
            "share-state-upkeep",
            Props.empty());
    ShareStateClient client =
        new ShareStateClient(
            parts.config().nodeId(),
            parts.images(),
            topic,
            parts.coordinators().shareStates(),
            senders);
    return new ShareStateApis(ShareStateHandler.all(client), client);
  }
}
