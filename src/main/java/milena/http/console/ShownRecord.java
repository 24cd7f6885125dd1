package milena.http.console;

import java.util.Arrays;
import java.util.List;

/**
 * Represents a record as the console shows it.
 *
 * @param transaction null if every consumer gets the record
 */
record ShownRecord(
    int partition,
    long offset,
    long timestamp,
    ShownBytes key,
    ShownBytes value,
    List<Header> headers,
    Transaction transaction) {

  record Header(String name, ShownBytes value) {}

  /** Why a {@code read_committed} consumer doesn't get a record. */
  enum Transaction {
    /** The record is in or after a transaction that has not ended. */
    OPEN,
    ABORTED
  }

  static ShownRecord of(
      int partition, DecodedRecord record, Transaction transaction, ShownBytes.Limits limits) {
    return new ShownRecord(
        partition,
        record.stored().offset(),
        record.stored().timestamp(),
        ShownBytes.of(record.key(), limits),
        ShownBytes.of(record.value(), limits),
        Arrays.stream(record.headers())
            .map(header -> new Header(header.key(), ShownBytes.of(header.value(), limits)))
            .toList(),
        transaction);
  }
}
