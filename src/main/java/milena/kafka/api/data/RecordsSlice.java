package milena.kafka.api.data;

import java.util.List;
import java.util.function.Predicate;
import milena.log.LogSlice;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/**
 * Holds one partition's records in a Fetch response, as file regions for {@code sendfile} or as
 * copies in memory.
 */
public final class RecordsSlice implements BaseRecords, AutoCloseable {
  private final List<LogSlice> parts;
  private final int sizeInBytes;
  private int taken;

  public RecordsSlice(LogSlice slice) {
    this(List.of(slice));
  }

  RecordsSlice(List<LogSlice> parts) {
    this.parts = parts;
    this.sizeInBytes = bytesOfParts(any -> true);
  }

  /** The size of the parts that meet a condition. */
  public int bytesOfParts(Predicate<LogSlice> condition) {
    int bytes = 0;
    for (int i = 0; i < parts.size(); i++) {
      bytes += condition.test(parts.get(i)) ? parts.get(i).sizeInBytes() : 0;
    }
    return bytes;
  }

  /** The next part, which the caller has to close; null after the last. */
  public LogSlice take() {
    return taken < parts.size() ? parts.get(taken++) : null;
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
    while (taken < parts.size()) {
      take().close();
    }
  }
}
