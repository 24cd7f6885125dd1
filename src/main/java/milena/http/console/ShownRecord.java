package milena.http.console;

import java.util.Arrays;
import java.util.List;

/** Represents a record as the console shows it. */
record ShownRecord(
    int partition,
    long offset,
    long timestamp,
    ShownBytes key,
    ShownBytes value,
    List<Header> headers) {

  record Header(String name, ShownBytes value) {}

  static ShownRecord of(int partition, DecodedRecord record) {
    return new ShownRecord(
        partition,
        record.stored().offset(),
        record.stored().timestamp(),
        ShownBytes.of(record.key()),
        ShownBytes.of(record.value()),
        Arrays.stream(record.stored().headers())
            .map(header -> new Header(header.key(), ShownBytes.of(header.value())))
            .toList());
  }
}
