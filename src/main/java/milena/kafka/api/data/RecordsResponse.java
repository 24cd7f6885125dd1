package milena.kafka.api.data;

import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.BaseRecords;

/** Marks a response that keeps the segment files of its records open until it is closed. */
public interface RecordsResponse extends AutoCloseable {
  /** Calls the consumer with the records of each partition. */
  void forEachRecords(Consumer<BaseRecords> consumer);

  @Override
  default void close() {
    forEachRecords(
        records -> {
          if (records instanceof RecordsSlice slice) {
            slice.close();
          }
        });
  }
}
