/**
 * Simulates a mirrored partition, its source and its promotion, on one thread and from one seed.
 */
package milena.simulation.mirror;
