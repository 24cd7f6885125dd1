package milena.broker.reading;

import java.io.IOException;
import milena.tiering.runtime.cache.NotLoadedException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Describes the result of a read by {@link PartitionReader}: records, "loading" or an error code.
 */
public sealed interface ReadResult permits ReadRecords, ReadResult.Loading, ReadResult.Failed {

  /** Returns the records, for callers that retry "loading" and failures alike. */
  ReadRecords orThrow() throws IOException;

  /** The records exist but can't be read without waiting. Read again after the wake-up. */
  enum Loading implements ReadResult {
    /** The read's {@link PartitionReader.Prefetcher} wakes the caller. */
    FROM_DISK,
    /**
     * The replica wakes its watchers after the download. A failed download wakes nobody, so the
     * caller also needs a timer.
     */
    FROM_REMOTE_STORAGE;

    @Override
    public ReadRecords orThrow() throws IOException {
      throw new NotLoadedException();
    }
  }

  /**
   * The read failed. The failure is already logged if an operator needs to know.
   *
   * @param error the error code for the client
   */
  record Failed(Errors error, IOException cause) implements ReadResult {
    Failed(Errors error) {
      this(error, new IOException(error.message()));
    }

    @Override
    public ReadRecords orThrow() throws IOException {
      throw cause;
    }
  }
}
