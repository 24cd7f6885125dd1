/**
 * Starts a node's actors in the order in which they need each other, and hands on the parts that
 * they share.
 */
package milena.node.actors;
