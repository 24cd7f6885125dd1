/**
 * Connects a node to other nodes: it opens and secures the ports, and starts the actor system whose
 * remoting they carry.
 */
package milena.node.network;
