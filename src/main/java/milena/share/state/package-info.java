/**
 * Defines the share group state that outlives a partition's leader (KIP-932): for each group and
 * partition, the start offset and the delivery states of the records after it. The share
 * coordinator stores it, and the partition's leader reads and writes it with the requests here.
 */
package milena.share.state;
