/**
 * How a node reaches other nodes and is reached: its ports, their security, and the actor system
 * whose remoting they carry.
 */
package milena.node.network;
