package milena.streams.link;

import java.nio.ByteBuffer;
import java.util.List;
import milena.record.AbortedTransaction;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries a leader's response to a {@link ReadRequest}.
 *
 * @param error NONE, or the reason why there are no records
 * @param highWatermark end of the committed records
 * @param aborted aborted transactions in {@code records}; only for reads of committed records
 * @param records whole batches, or nothing if none arrived in time; owned by the receiver
 */
public record ReadResponse(
    Errors error, long highWatermark, List<AbortedTransaction> aborted, ByteBuffer records) {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  public ReadResponse {
    aborted = List.copyOf(aborted);
  }

  /** A response without records. */
  public static ReadResponse empty(Errors error, long highWatermark) {
    return new ReadResponse(error, highWatermark, List.of(), NOTHING.duplicate());
  }
}
