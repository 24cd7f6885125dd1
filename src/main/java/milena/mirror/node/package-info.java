/** Runs mirroring as an optional feature of a node. */
package milena.mirror.node;
