/**
 * Calls brokers as an ordinary client, for streams, mirrors and commands. kafka-clients' network
 * layer supplies TLS, SASL, version discovery and throttling.
 *
 * <p>A {@link milena.client.network.NetworkLoop} is one thread with its own connections, to which
 * everything else here is confined. A broker serves the requests of a connection in order, so
 * requests that may wait there have separate connections ({@link
 * milena.client.network.BrokerLanes}).
 */
package milena.client.network;
