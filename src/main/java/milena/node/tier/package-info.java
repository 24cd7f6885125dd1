/** Opens the tiered store that a node's settings name. */
package milena.node.tier;
