package milena.streams;

import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;

/** Configures the limits of {@code Processor.parallelByKey}. Instances are immutable. */
public final class ParallelSettings {
  private final int parallelism;
  private final int maxWindow;
  private final long maxWaitingBytes;
  private final Duration failureTimeout;
  private final Duration drainTimeout;

  private ParallelSettings(
      int parallelism,
      int maxWindow,
      long maxWaitingBytes,
      Duration failureTimeout,
      Duration drainTimeout) {
    this.drainTimeout = drainTimeout;
    this.parallelism = parallelism;
    this.maxWindow = maxWindow;
    this.maxWaitingBytes = maxWaitingBytes;
    this.failureTimeout = failureTimeout;
    requirePositive("parallelism", parallelism);
    requirePositive("maxWindow", maxWindow);
    requirePositive("maxWaitingBytes", maxWaitingBytes);
    if (failureTimeout.isNegative()) {
      throw new ConfigException("failureTimeout", failureTimeout, "It must not be negative");
    }
  }

  private static void requirePositive(String name, long value) {
    if (value < 1) {
      throw new ConfigException(name, value, "It must be at least 1");
    }
  }

  /**
   * @param parallelism maximum number of records that are processed at the same time
   */
  public static ParallelSettings create(int parallelism) {
    return new ParallelSettings(parallelism, 10_000, 64L << 20, Duration.ofSeconds(10), null);
  }

  /**
   * Sets the maximum number of records from a partition's oldest unfinished record to its newest,
   * summed over all partitions. At the limit the flow backpressures. The default is 10,000.
   */
  public ParallelSettings withMaxWindow(int records) {
    return new ParallelSettings(
        parallelism, records, maxWaitingBytes, failureTimeout, drainTimeout);
  }

  /**
   * Sets the serialized size of waiting records at which the flow backpressures. The default is 64
   * MiB.
   */
  public ParallelSettings withMaxWaitingBytes(long bytes) {
    return new ParallelSettings(parallelism, maxWindow, bytes, failureTimeout, drainTimeout);
  }

  /**
   * Sets how long a failure waits for running steps and older records before it fails the stream.
   * The default is 10 seconds.
   */
  public ParallelSettings withFailureTimeout(Duration timeout) {
    return new ParallelSettings(parallelism, maxWindow, maxWaitingBytes, timeout, drainTimeout);
  }

  /**
   * Sets for how long waiting records still start after the source's control has stopped it. The
   * flow then completes when the running steps have finished, and the group reads the uncommitted
   * records again. By default, the whole window is processed.
   */
  public ParallelSettings withDrainTimeout(Duration timeout) {
    if (timeout.isNegative()) {
      throw new ConfigException("drainTimeout", timeout, "It must not be negative");
    }
    return new ParallelSettings(parallelism, maxWindow, maxWaitingBytes, failureTimeout, timeout);
  }

  /** See {@link #withDrainTimeout}. */
  public Optional<Duration> drainTimeout() {
    return Optional.ofNullable(drainTimeout);
  }

  /** The most steps that run at a time. */
  public int parallelism() {
    return parallelism;
  }

  /** See {@link #withMaxWindow}. */
  public int maxWindow() {
    return maxWindow;
  }

  /** See {@link #withMaxWaitingBytes}. */
  public long maxWaitingBytes() {
    return maxWaitingBytes;
  }

  /** See {@link #withFailureTimeout}. */
  public Duration failureTimeout() {
    return failureTimeout;
  }
}
