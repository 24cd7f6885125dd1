/** Connects the API handlers and the console to a running node's components and listeners. */
package milena.node.serving;
