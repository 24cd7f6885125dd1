/**
 * Mirrors topics, committed offsets and ACLs from another cluster.
 *
 * <p>{@code core} decides, {@code runtime} fetches and reconciles, {@code api} defines the requests
 * that {@code cli} and the console's page in {@code http} send, and {@code node} adds all this to a
 * broker. What the controller stores is in {@code milena.metadata.mirror}.
 */
package milena.mirror;
