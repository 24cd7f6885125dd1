/**
 * Groups for the coordinators' runtime: {@link milena.broker.group.GroupCoordinators} says how they
 * are stored in {@code __consumer_offsets} and loaded from it.
 */
package milena.broker.group;
