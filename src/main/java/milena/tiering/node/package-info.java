/** Runs tiered storage as an optional feature of a node. */
package milena.tiering.node;
