/**
 * A node's directories: their locks and owners, what Kafka's tools have left in them, and their
 * disks.
 */
package milena.node.storage;
