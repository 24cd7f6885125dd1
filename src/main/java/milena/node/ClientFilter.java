package milena.node;

import java.util.Map;
import milena.common.OutageLog;
import milena.kafka.api.ApiRegistry;
import milena.node.actors.BrokerParts;

/**
 * For internal use: stands in front of the handlers of a broker's listeners. The test kit starts
 * its nodes with one, which also gives them what else they must know of the test. No setting and no
 * request can give a node a filter.
 */
public interface ClientFilter {
  ClientFilter NONE = (handlers, broker) -> handlers;

  /** What the listeners serve. Called once in each run of a broker, before it serves clients. */
  ApiRegistry around(ApiRegistry handlers, BrokerParts broker);

  /** What clients need besides the address, if the test kit has set up TLS or SASL. */
  default Map<String, String> clientProperties() {
    return Map.of();
  }

  /** How the node logs that nodes are down. */
  default OutageLog outages() {
    return OutageLog.WARNINGS;
  }

  /** Starts a node with this filter; see {@link MilenaNode.Builder#start}. */
  default MilenaNode start(MilenaNode.Builder node) {
    return node.startWith(this);
  }
}
