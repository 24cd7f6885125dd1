/**
 * Verifies a broker's local logs in the background, and reports records that are damaged, missing
 * or set aside. Its findings start the repair of a damaged replica. {@link
 * milena.broker.integrity.StorageWatch} is the entry point.
 *
 * <p>A repair passes through {@code LogScans} → {@code ReplicaRecovery} → {@code PartitionReports}
 * → {@code RecoveryTransition}. Fetches don't read what they send, so only the scan finds most
 * corruption. The damaged replica reports to the controller, the other replicas verify their logs,
 * and an intact replica becomes the leader. The damaged replica then sets its records aside and
 * fetches them again.
 */
package milena.broker.integrity;
