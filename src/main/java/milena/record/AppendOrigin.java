package milena.record;

/**
 * Identifies the writer of the batches that a leader appends, which decides the checks that apply.
 */
public sealed interface AppendOrigin {
  /** A producer whose batch needs no guard. */
  AppendOrigin CLIENT = new Client(null);

  /**
   * A producer: everything is checked.
   *
   * @param guard for the first batch of a transaction in this log; null where none was needed
   */
  record Client(VerificationGuard guard) implements AppendOrigin {}

  /**
   * A coordinator of this cluster. It may exceed {@code max.message.bytes} because a large group is
   * one record. Its sequence numbers are not checked.
   *
   * @param guard for offsets that are committed in a transaction, as for a client
   */
  record Coordinator(VerificationGuard guard) implements AppendOrigin {}

  /**
   * A transaction coordinator that ends a transaction.
   *
   * @param transactionVersion from WriteTxnMarkers. From version 2 on, each transaction has an
   *     epoch of its own, and its marker has the next one.
   */
  record Marker(int transactionVersion) implements AppendOrigin {
    @Override
    public VerificationGuard guard() {
      return null;
    }
  }

  /**
   * A mirror's fetcher. Its batches have their offsets already, and are not validated.
   *
   * @param expectedEnd the log end offset that the batches continue
   * @param logStart the source's log start offset
   */
  record Mirror(long expectedEnd, long logStart) implements AppendOrigin {
    @Override
    public VerificationGuard guard() {
      return null;
    }
  }

  /** The guard that came with the batches; null for none. */
  VerificationGuard guard();
}
