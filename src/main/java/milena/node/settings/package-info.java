/**
 * Reads a node's settings, and derives the values that a start needs, such as the node's addresses
 * and the initial voters.
 */
package milena.node.settings;
