/**
 * This package connects a node to other nodes. {@link milena.client.BrokerConnections} carries the
 * fetches of this node's followers over the inter-broker listener, and {@link
 * milena.client.BrokerRequests} the requests of other APIs.
 */
package milena.client;
