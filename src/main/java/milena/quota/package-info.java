/**
 * This package measures what clients use and computes throttle times, for bytes, request time,
 * partition mutations, connections and failed authentications. Its classes are deterministic.
 *
 * <p>{@code PendingRequest} charges each request to {@code ClientQuotas}. The response is sent at
 * once with the throttle time, and {@code ReadGate} reads nothing from the connection for that
 * time. A fetch above the quota gets an empty response. The controller counts created and deleted
 * partitions.
 */
package milena.quota;
