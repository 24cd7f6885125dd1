package milena.broker.share.delivery;

import java.util.List;
import milena.log.LogSlice;
import milena.share.delivery.Acquired;
import org.apache.kafka.common.protocol.Errors;

/**
 * Holds the records that a share consumer has acquired from one partition.
 *
 * @param records whole batches that have the acquired records, and maybe others; null for none
 * @param error the reason why the log could not be read, or NONE
 */
public record Delivery(LogSlice records, List<Acquired> acquired, Errors error)
    implements AutoCloseable {
  static final Delivery NOTHING = empty(Errors.NONE);

  static Delivery empty(Errors error) {
    return new Delivery(null, List.of(), error);
  }

  @Override
  public void close() {
    if (records != null) {
      records.close();
    }
  }
}
