/**
 * Serves share groups at the partition leaders (KIP-932). A {@link
 * milena.broker.share.delivery.ShareLeader} is an actor for one group and partition. It exists
 * while the group's consumers fetch from here, reads the log through the replica's published views,
 * and stores its state with the share coordinator.
 */
package milena.broker.share.delivery;
