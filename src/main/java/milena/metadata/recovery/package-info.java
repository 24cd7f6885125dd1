/**
 * This package decides who leads, and what followers keep, after replicas have lost records. It has
 * two state machines, which docs/internals/replica-recovery.md explains:
 *
 * <ul>
 *   <li>The controller's {@link milena.metadata.recovery.RecoveryState} of a partition changes in
 *       {@link milena.metadata.recovery.RecoveryTransition}. {@code RecoveryDecisions} feeds it.
 *   <li>A replica's {@link milena.metadata.recovery.ReplicaState} changes in {@link
 *       milena.metadata.recovery.ReplicaTransition}, and {@link
 *       milena.metadata.recovery.ReplicaEvidence} derives what the replica reports and may do.
 *       {@code ReplicaRecovery} feeds them.
 * </ul>
 *
 * <p>Only {@code LogReport}, {@code EncodedLogEnd} and {@code RecoveryCodec} know the formats.
 */
package milena.metadata.recovery;
