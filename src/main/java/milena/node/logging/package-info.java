/** Formats a node's log lines and sets their levels. */
package milena.node.logging;
