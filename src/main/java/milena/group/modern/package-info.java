/**
 * This package is the common model of consumer groups (KIP-848), share groups (KIP-932) and streams
 * groups (KIP-1071). The coordinator computes a target assignment for the group, and each member
 * moves towards it on its own, with its heartbeats.
 *
 * <p>Begin with {@link milena.group.modern.ModernGroup}, which each kind extends. To follow a
 * heartbeat, read {@link milena.group.modern.MemberValidation}, {@link
 * milena.group.modern.ModernGroup#advance} and {@code Reconciliation}. All changes go through a
 * {@link milena.group.modern.GroupDelta}, as {@link milena.group.modern.ModernEvent}s, into the
 * {@link milena.group.modern.GroupState}.
 */
package milena.group.modern;
