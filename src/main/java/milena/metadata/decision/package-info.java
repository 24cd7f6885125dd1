/**
 * This package contains the controller's decisions on brokers, nodes, topics, leaders, settings and
 * security. Each reads an image and returns a {@link milena.metadata.decision.Proposal}: events and
 * a reply. Time and randomness come in as arguments.
 *
 * <p><b>Recovery from lost records:</b> {@code ReplicaRecovery} → {@code ReplicaEvidence} → {@code
 * PartitionReports} → {@code RecoveryDecisions} → {@code RecoveryNote}. A replica reports when it
 * opens with fewer records than it had, or when its leader lacks committed records. The controller
 * compares log ends, and elects a leader or takes the partition offline. At registration, {@code
 * ReturningReplicas} checks which incarnation last used each log directory.
 *
 * <p><b>Repair of a corrupt replica:</b> {@code LogScans} → {@code ReplicaRecovery} → {@code
 * PartitionReports} → {@code DamageRepair}. A replica reports corruption that its background scan
 * finds. The other replicas verify their logs, an intact one leads, and the corrupt one refetches
 * its records.
 */
package milena.metadata.decision;
