/**
 * This package implements streams groups (KIP-1071). Their members are the instances of a Kafka
 * Streams application, among which the coordinator divides the application's tasks.
 *
 * <p>The members say which topics their {@link milena.group.streams.Topology} reads and needs.
 * {@link milena.group.streams.ConfiguredTopology} compares that with the topics that exist, and
 * {@link milena.group.streams.StickyAssignor} gives the tasks to the members.
 */
package milena.group.streams;
