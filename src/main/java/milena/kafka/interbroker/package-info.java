/**
 * Connects a node to other nodes, with Netty and the security of its own listeners. {@link
 * milena.kafka.interbroker.BrokerConnections} carries the fetches of this node's followers, and
 * {@link milena.kafka.interbroker.BrokerRequests} is the {@link milena.client.BrokerClient} for
 * other APIs.
 */
package milena.kafka.interbroker;
