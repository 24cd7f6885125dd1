/**
 * This package adds consumer groups (KIP-848) to the model in {@link milena.group.modern}.
 *
 * <p>{@link milena.group.consumer.ConsumerGroup} is the state machine. Its members may subscribe to
 * patterns ({@code Patterns}), or still speak the classic protocol ({@code ClassicMembers}). {@link
 * milena.group.consumer.Upgrade} and {@code Downgrade} turn whole groups from one protocol to the
 * other.
 */
package milena.group.consumer;
