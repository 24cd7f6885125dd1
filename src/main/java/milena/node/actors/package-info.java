/** Starts a node's actors in dependency order, and exposes the components that they share. */
package milena.node.actors;
