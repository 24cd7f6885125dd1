package milena.kafka.api.telemetry;

import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/** Tracks one subscribed client, and validates its telemetry requests (KIP-714). Thread-safe. */
final class PushingClient {
  private final MetricsSubscription subscription;
  private final int maxBytes;

  /** When the client last asked for its subscription or pushed metrics. */
  private long lastMs;

  /** Whether the client has asked since its last push: the next one may come at once. */
  private boolean hasRequested;

  /** Whether the client is new here, or an error told it to ask again at once. */
  private boolean mustAsk = true;

  private boolean hasEnded;

  /**
   * @param maxBytes the largest push, as it is sent
   */
  PushingClient(MetricsSubscription subscription, int maxBytes) {
    this.subscription = subscription;
    this.maxBytes = maxBytes;
  }

  MetricsSubscription subscription() {
    return subscription;
  }

  /** Decides whether the client may ask for its subscription now. */
  synchronized Errors ask(long nowMs) {
    if (!mustAsk && isEarly(nowMs)) {
      return Errors.THROTTLING_QUOTA_EXCEEDED;
    }
    lastMs = nowMs;
    hasRequested = true;
    mustAsk = false;
    return Errors.NONE;
  }

  /** Decides whether to accept the client's metrics. */
  synchronized Errors push(PushTelemetryRequestData push, long nowMs) {
    if (hasEnded) {
      return Errors.INVALID_REQUEST;
    }
    hasEnded = push.terminating();
    if (!hasRequested && !mustAsk && !hasEnded && isEarly(nowMs)) {
      return Errors.THROTTLING_QUOTA_EXCEEDED;
    }
    lastMs = nowMs;
    hasRequested = false;
    Errors error = check(push);
    mustAsk =
        error == Errors.UNKNOWN_SUBSCRIPTION_ID || error == Errors.UNSUPPORTED_COMPRESSION_TYPE;
    return error;
  }

  private boolean isEarly(long nowMs) {
    return nowMs - lastMs < subscription.intervalMs();
  }

  private Errors check(PushTelemetryRequestData push) {
    if (push.subscriptionId() != subscription.id()) {
      return Errors.UNKNOWN_SUBSCRIPTION_ID;
    }
    try {
      CompressionType.forId(push.compressionType());
    } catch (IllegalArgumentException e) {
      return Errors.UNSUPPORTED_COMPRESSION_TYPE;
    }
    return push.metrics().remaining() > maxBytes ? Errors.TELEMETRY_TOO_LARGE : Errors.NONE;
  }
}
