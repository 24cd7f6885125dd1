/**
 * A node's settings: where they come from, and what follows from them before anything starts, such
 * as its addresses and the first voters.
 */
package milena.node.settings;
