package milena.kafka.server;

import milena.metrics.RequestMeter;
import org.apache.kafka.common.protocol.ApiMessage;

/** Notes when a request passes each stage, and counts it. Times are those of System.nanoTime. */
final class RequestTiming {
  private final long receivedNanos;

  /** Null until the handler begins. */
  private RequestMeter meter;

  private long startedNanos;

  /** The time when the request's bytes were released; the request only waits after that. */
  private long localNanos;

  private long responseNanos;
  private long writtenNanos;

  RequestTiming(long receivedNanos) {
    this.receivedNanos = receivedNanos;
  }

  /** The handler begins. */
  void started(RequestMeter countedBy) {
    meter = countedBy;
    startedNanos = System.nanoTime();
  }

  /** This broker has done its own work; any thread. */
  void worked() {
    localNanos = System.nanoTime();
  }

  /** The response is ready; any thread. */
  void responded() {
    responseNanos = System.nanoTime();
  }

  /** How long the handler's own work took. */
  long workedNanos() {
    return (localNanos == 0 ? responseNanos : localNanos) - startedNanos;
  }

  /**
   * The response's turn has come: counts the request. Its times follow with {@link #sent}.
   *
   * @param api counts it if no handler has begun
   * @param response null for none
   */
  void count(RequestMeter api, short version, int bytes, ApiMessage response, int pauseMs) {
    if (meter == null) {
      meter = api;
      startedNanos = responseNanos;
    }
    writtenNanos = System.nanoTime();
    meter.request(version, bytes);
    meter.throttled(pauseMs);
    if (response == null) {
      sent(writtenNanos);
    } else {
      ResponseErrors.count(response, meter);
    }
  }

  /** The system has taken the response's last byte. */
  void sent(long nowNanos) {
    long local = localNanos == 0 ? responseNanos : Math.min(localNanos, responseNanos);
    meter.times(receivedNanos, startedNanos, local, responseNanos, writtenNanos, nowNanos);
  }
}
