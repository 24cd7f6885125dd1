/**
 * This package manages the members of share groups (KIP-932). Several members may read the same
 * partition, so a member takes its target at once. Members get only partitions whose state the
 * share coordinator has created.
 */
package milena.group.sharemembers;
