/**
 * Handles the APIs for share group membership and for the administration of share group offsets.
 * Records are fetched and acknowledged elsewhere, from the partitions' leaders.
 */
package milena.kafka.api.share.group;
