/**
 * Locks and identifies a node's directories, reads the output of Kafka's format tool, and monitors
 * the disks.
 */
package milena.node.storage;
