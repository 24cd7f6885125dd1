package milena.metrics;

import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Counts the requests of one API. */
public final class RequestMeter {
  private static final int LOWEST_ERROR = Errors.UNKNOWN_SERVER_ERROR.code();
  private static final int ERRORS = Errors.values().length;

  private final AtomicLongArray versions;
  private final AtomicLongArray errors = new AtomicLongArray(ERRORS);
  final Distribution bytes = new Distribution();
  final Distribution total = new Distribution();
  final Distribution queued = new Distribution();
  final Distribution local = new Distribution();
  final Distribution remote = new Distribution();
  final Distribution throttled = new Distribution();
  final Distribution responded = new Distribution();
  final Distribution sending = new Distribution();

  RequestMeter(ApiKeys api) {
    this.versions = new AtomicLongArray(api.latestVersion(true) + 1);
  }

  /** Counts a request that was served in this version. */
  public void request(short version, int requestBytes) {
    versions.getAndIncrement(version);
    bytes.record(requestBytes);
  }

  /** Counts an error code in a response. */
  public void error(short code) {
    int index = code - LOWEST_ERROR;
    errors.getAndIncrement(index >= 0 && index < ERRORS ? index : 0);
  }

  /**
   * Counts how long a request took, from its last byte to the response's.
   *
   * @param receivedNanos when the request had arrived; this and the others as {@code
   *     System.nanoTime}
   * @param startedNanos when its handler began
   * @param localNanos when this broker's own work was done, apart from waiting
   * @param responseNanos when the response was ready
   * @param writtenNanos when its turn on the connection came
   * @param sentNanos when the system had taken the response's last byte
   */
  public void times(
      long receivedNanos,
      long startedNanos,
      long localNanos,
      long responseNanos,
      long writtenNanos,
      long sentNanos) {
    queued.record((startedNanos - receivedNanos) / 1000);
    local.record((localNanos - startedNanos) / 1000);
    remote.record((responseNanos - localNanos) / 1000);
    responded.record((writtenNanos - responseNanos) / 1000);
    sending.record((sentNanos - writtenNanos) / 1000);
    total.record((sentNanos - receivedNanos) / 1000);
  }

  /** Records the throttle time, which is usually 0. */
  public void throttled(int pauseMs) {
    throttled.record(pauseMs * 1000L);
  }

  int versions() {
    return versions.length();
  }

  long requests(int version) {
    return versions.get(version);
  }

  long errors(Errors error) {
    return errors.get(error.code() - LOWEST_ERROR);
  }
}
