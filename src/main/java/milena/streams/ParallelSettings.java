package milena.streams;

import java.time.Duration;
import org.apache.kafka.common.config.ConfigException;

/** Configures the limits of {@code Processor.parallelByKey}. Instances are immutable. */
public final class ParallelSettings {
  private final int parallelism;
  private final int maxWindow;
  private final long maxWaitingBytes;
  private final Duration failureTimeout;

  private ParallelSettings(
      int parallelism, int maxWindow, long maxWaitingBytes, Duration failureTimeout) {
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
    return new ParallelSettings(parallelism, 10_000, 64L << 20, Duration.ofSeconds(10));
  }

  /**
   * Sets the maximum number of records from a partition's oldest unfinished record to its newest,
   * summed over all partitions. At the limit the flow backpressures. The default is 10,000.
   */
  public ParallelSettings withMaxWindow(int records) {
    return new ParallelSettings(parallelism, records, maxWaitingBytes, failureTimeout);
  }

  /**
   * Sets the serialized size of waiting records at which the flow backpressures. The default is 64
   * MiB.
   */
  public ParallelSettings withMaxWaitingBytes(long bytes) {
    return new ParallelSettings(parallelism, maxWindow, bytes, failureTimeout);
  }

  /**
   * Sets how long a failure waits for running steps and older records before it fails the stream.
   * The default is 10 seconds.
   */
  public ParallelSettings withFailureTimeout(Duration timeout) {
    return new ParallelSettings(parallelism, maxWindow, maxWaitingBytes, timeout);
  }

  public int parallelism() {
    return parallelism;
  }

  public int maxWindow() {
    return maxWindow;
  }

  public long maxWaitingBytes() {
    return maxWaitingBytes;
  }

  public Duration failureTimeout() {
    return failureTimeout;
  }
}
