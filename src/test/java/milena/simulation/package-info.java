/**
 * Simulates a cluster on one thread, from one seed. The production replicas, logs and controller
 * decisions run on disks in memory and a faulty network, and the invariants are checked after each
 * step. {@code mvn -Psimulate -Dseeds=1 -Dseed=SEED -Dsimulation.trace=true} replays a failure.
 */
package milena.simulation;
