/**
 * The members of a share group (KIP-932). Several may read the same partition, so a member takes
 * its target at once. Members get only partitions whose state the share coordinator has created.
 */
package milena.group.sharemembers;
