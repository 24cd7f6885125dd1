/** The form of a node's log lines, and their levels. */
package milena.node.logging;
