/**
 * This package contains the controller's decisions on brokers, nodes, topics, leaders, settings and
 * security. Each reads an image and returns a {@link milena.metadata.decision.Proposal}: events and
 * a reply. Time and randomness come in as arguments.
 *
 * <p>Every change of a partition's leader or ISR passes through {@code RecoveryDecisions}, which
 * runs the state machine of {@code milena.metadata.recovery}. At a broker's registration, {@code
 * ReturningReplicas} checks which incarnation last used each log directory.
 */
package milena.metadata.decision;
