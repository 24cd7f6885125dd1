/**
 * The controller's decisions on brokers, nodes, topics, leaders, settings and security. Each reads
 * an image and returns a {@link milena.metadata.decision.Proposal}: events and a reply. Time and
 * randomness come in as arguments.
 */
package milena.metadata.decision;
