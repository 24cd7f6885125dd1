package milena.kafka.api.data;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import milena.broker.reading.ReadResult.Loading;
import milena.common.TopicIdPartition;
import milena.kafka.api.RequestContext;

/**
 * Measures the consumers whose statistics were recently requested: how fast each reads a partition,
 * and what it waits for. While there are none, a fetch only checks an empty map. This class is
 * thread-safe.
 */
public final class ConsumerMeters {
  /** The maximum number of consumers that are measured at a time. */
  static final int MAX = 1_000;

  /** Consumers with longer names aren't measured, since the requester chooses the names. */
  static final int NAMES_MAX = 1_000;

  /** A consumer is measured for this long after the last request for its statistics. */
  static final long UNREQUESTED_MS = 30_000;

  /**
   * A consumer of a partition. Groups may use the same client id, and applications the same
   * machine.
   */
  record Reader(TopicIdPartition partition, String clientId, String host) {}

  private final Map<Reader, ConsumerMeter> meters = new ConcurrentHashMap<>();
  private volatile long lastRequestedMs;

  /** Starts or continues measuring a consumer; null at a limit. */
  ConsumerMeter ask(Reader reader, long nowMs) {
    if (reader.clientId().length() + reader.host().length() > NAMES_MAX) {
      return null;
    }
    lastRequestedMs = nowMs;
    ConsumerMeter meter = meters.get(reader);
    if (meter == null) {
      meters.values().removeIf(each -> nowMs - each.requestedMs() > UNREQUESTED_MS);
      if (meters.size() >= MAX) {
        return null;
      }
      meter = meters.computeIfAbsent(reader, any -> new ConsumerMeter(nowMs));
    }
    meter.requested(nowMs);
    return meter;
  }

  /** Notes that the client's fetch waits for a partition's records to be loaded. */
  void waits(Loading cause, TopicIdPartition partition, RequestContext client, long nowMs) {
    ConsumerMeter meter = find(partition, client, nowMs);
    if (meter != null) {
      meter.waits(cause, nowMs);
    }
  }

  /**
   * The fetch of this client has found records in a partition.
   *
   * @param bytes that it is sent; 0 if its quota holds them back
   * @param next the offset after them
   */
  void responded(
      TopicIdPartition partition, RequestContext client, long bytes, long next, long nowMs) {
    ConsumerMeter meter = find(partition, client, nowMs);
    if (meter != null) {
      meter.responded(bytes, next, client.quota(), nowMs);
    }
  }

  boolean isIdle() {
    return meters.isEmpty();
  }

  private ConsumerMeter find(TopicIdPartition partition, RequestContext client, long nowMs) {
    if (isIdle()) {
      return null;
    }
    if (nowMs - lastRequestedMs > UNREQUESTED_MS) {
      meters.clear();
      return null;
    }
    return meters.get(
        new Reader(partition, client.clientId(), client.clientAddress().getHostAddress()));
  }
}
