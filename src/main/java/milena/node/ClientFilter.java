package milena.node;

import java.util.Map;
import milena.common.OutageLog;
import milena.kafka.api.ApiRegistry;
import milena.node.actors.BrokerParts;

/**
 * Intercepts the requests to a broker's listeners; it is for internal use. The test kit starts its
 * nodes with a filter, which also passes them the test's other options. No setting and no request
 * can install a filter.
 */
public interface ClientFilter {
  ClientFilter NONE = (handlers, broker) -> handlers;

  /**
   * Returns the handlers for the listeners. It is called once per run, before the broker serves
   * clients.
   */
  ApiRegistry around(ApiRegistry handlers, BrokerParts broker);

  /** Returns the client properties for the test kit's TLS or SASL setup, if there is one. */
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
