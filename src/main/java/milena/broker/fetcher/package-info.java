/**
 * Fetches records for a node's followers: one {@code ReplicaFetcher} for each leading broker passes
 * them to the replicas' actors.
 */
package milena.broker.fetcher;
