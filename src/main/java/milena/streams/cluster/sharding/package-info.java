/**
 * Places the entities of Akka Cluster Sharding on the node that consumes their keys. With {@code
 * milena-streams}, the application must add {@code akka-cluster-sharding-typed}.
 */
package milena.streams.cluster.sharding;
