/**
 * Handles the APIs with which share groups fetch and acknowledge records (KIP-932).
 *
 * <p><b>ShareFetch:</b> {@code ShareFetchHandler} → {@code ShareFetchCall} → {@code ShareHandle} →
 * {@code ShareLeader} → {@code ShareLog} → {@code SharePartition} → {@code ShareFetchResult}. The
 * actor tracks which consumer has acquired which records, and sends them from the same segment
 * files as Fetch. A request without records waits until new records arrive or acquired records are
 * released. Old records are first loaded into the page cache, up to 4 MiB at a time, and one load
 * serves many fetches.
 *
 * <p><b>ShareAcknowledge:</b> {@code ShareAcknowledgeHandler} → {@code ShareHandle} → {@code
 * ShareLeader} → {@code SharePartition} → {@code ShareStateClient}. The leader has one write to the
 * share coordinator in flight, with all changes since the previous write. An acknowledgement
 * succeeds when its write is stored.
 */
package milena.kafka.api.share.delivery;
