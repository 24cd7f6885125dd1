/**
 * Defines how all code calls a broker: through a {@link milena.client.BrokerClient}. Deadlines
 * ({@link milena.client.Calls}), retries ({@link milena.client.RetryPolicy}), batching ({@link
 * milena.client.CallBatcher}) and lookups ({@link milena.client.CoordinatorLink}, {@link
 * milena.client.PartitionLeader}) work over every transport. Applications without a broker load
 * this package, so it uses neither Netty nor Akka.
 */
package milena.client;
