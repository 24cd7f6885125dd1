/**
 * Connections to other brokers over the inter-broker listener. {@link
 * milena.client.BrokerConnections} carries the fetches of this node's followers, {@link
 * milena.client.BrokerRequests} requests of other APIs.
 */
package milena.client;
