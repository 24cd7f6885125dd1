/**
 * Decides on the delivery of records to share groups (KIP-932): which records are available, which
 * consumer has acquired them, and how they were acknowledged. {@link
 * milena.share.delivery.SharePartition} makes every decision, and {@link milena.share.state} holds
 * the persistent part of its state.
 */
package milena.share.delivery;
