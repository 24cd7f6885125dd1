package milena.kafka.api.data;

import milena.log.LogSlice;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/**
 * Holds the records of a Fetch response, as a file region for {@code sendfile} or as a decrypted
 * copy in memory.
 */
public final class RecordsSlice implements BaseRecords, AutoCloseable {
  private final int sizeInBytes;
  private LogSlice slice;

  public RecordsSlice(LogSlice slice) {
    this.slice = slice;
    this.sizeInBytes = slice.sizeInBytes();
  }

  /** The slice, which this object still closes. */
  public LogSlice slice() {
    return slice;
  }

  /** The slice, which the caller has to close. */
  public LogSlice take() {
    LogSlice taken = slice;
    slice = null;
    return taken;
  }

  @Override
  public int sizeInBytes() {
    return sizeInBytes;
  }

  @Override
  public RecordsSend<? extends BaseRecords> toSend() {
    throw new UnsupportedOperationException("Sent by the response encoder");
  }

  @Override
  public void close() {
    LogSlice closing = take();
    if (closing != null) {
      closing.close();
    }
  }
}
