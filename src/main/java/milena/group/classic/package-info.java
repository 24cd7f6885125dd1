/**
 * This package implements the classic group protocol: members join, the leader assigns partitions,
 * and all members rejoin after each change (KIP-62; static members by KIP-345).
 *
 * <p>{@link milena.group.classic.ClassicGroup} is the state machine. A rebalance has two phases.
 * First, joins are parked until all known members have joined or time is up; the responses start
 * the new generation, and the leader gets the list of members. Then syncs are parked until the
 * leader's assignment is stored. Only that assignment is stored. After the coordinator moves, the
 * group continues from the last stored generation, and members of another one rejoin.
 */
package milena.group.classic;
