/**
 * This package defines the cluster's metadata: {@link milena.metadata.MetadataEvent} is a committed
 * fact, and {@link milena.metadata.ClusterImage} the state after a number of them. Values such as
 * {@link milena.metadata.NewTopic} ask the controller for a change. They travel between nodes, so
 * their fields keep their names.
 */
package milena.metadata;
