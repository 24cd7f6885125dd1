/**
 * Implements the share coordinator. {@link milena.broker.share.state.ShareStateCoordinators}
 * defines for the coordinator runtime how share partition states are stored in {@code
 * __share_group_state}. Partition leaders reach the coordinator through {@link
 * milena.broker.share.state.ShareStates}.
 */
package milena.broker.share.state;
