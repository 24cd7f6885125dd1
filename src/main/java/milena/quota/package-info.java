/**
 * Counts what clients use, and decides how long they must pause: bytes, request time, partitions,
 * connections and failed logins. Deterministic.
 */
package milena.quota;
