package milena.broker.share.delivery;

import java.util.List;
import milena.log.LogSlice;
import milena.share.delivery.Acquired;

/**
 * Records for a consumer.
 *
 * @param records whole batches that have the acquired records, and maybe others; null for none
 */
public record Delivery(LogSlice records, List<Acquired> acquired) implements AutoCloseable {
  static final Delivery NOTHING = new Delivery(null, List.of());

  @Override
  public void close() {
    if (records != null) {
      records.close();
    }
  }
}
