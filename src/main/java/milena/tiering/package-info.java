/**
 * Tiered storage: keeps closed segments in remote storage.
 *
 * <p>{@code core} decides, {@code store} has the clients of remote storage, {@code runtime}
 * uploads, caches and deletes, and {@code node} adds all this to a node. A replica's own part is
 * {@code LeaderTier} in {@code milena.broker.partition}.
 */
package milena.tiering;
