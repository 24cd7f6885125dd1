/**
 * This package records a node's metrics.
 *
 * <p>Counters are made in advance, so that a request finds its own without a lookup: {@link
 * milena.metrics.RequestMeters} for requests, {@link milena.metrics.ReplicaCounters} for records
 * and bytes. Values that the node knows anyway are not counted: each part of the node adds a {@link
 * milena.metrics.Metrics.Source} to the node's {@link milena.metrics.Metrics}, which reads them on
 * demand.
 *
 * <p>All classes here are thread-safe. Time is an argument.
 */
package milena.metrics;
