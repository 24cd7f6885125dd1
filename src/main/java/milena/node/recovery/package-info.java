/**
 * Implements {@code milena recover}. {@code NodeFiles} reads each surviving node's disks into an
 * {@code Inventory}. {@code RecoveryPlan} turns the inventories into metadata and a report, without
 * I/O. {@code Recovery} writes that metadata as the log of a single voter, which the other
 * controllers then join.
 */
package milena.node.recovery;
