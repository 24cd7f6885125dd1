/**
 * Share groups at the leader of a partition (KIP-932): which records are available, which consumer
 * has acquired which, and what became of them. {@link milena.share.delivery.SharePartition} makes
 * every decision; {@link milena.share.state} is what of it is stored.
 */
package milena.share.delivery;
