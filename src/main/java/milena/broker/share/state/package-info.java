/**
 * The share coordinator: {@link milena.broker.share.state.ShareStateCoordinators} says how the
 * states of share groups are stored in {@code __share_group_state}, for the coordinators' runtime.
 * Leaders of partitions reach it with {@link milena.broker.share.state.ShareStates}.
 */
package milena.broker.share.state;
