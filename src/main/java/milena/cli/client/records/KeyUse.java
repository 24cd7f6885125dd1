package milena.cli.client.records;

import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import milena.cli.client.ResultTable;
import milena.record.EncryptedBatch;
import milena.record.Keys;
import milena.record.RecordBatch;

/** Counts records and bytes by topic and encryption key, including unencrypted records. */
final class KeyUse {
  /** Where records are. Those in both places count in both. */
  static final String DISK = "disk";

  static final String REMOTE = "remote";

  private static final String PLAIN = "plain";

  private record Use(String topic, String keyId, String location) {}

  private record Sum(long records, long bytes, long newestMs) {
    Sum plus(Sum other) {
      return new Sum(
          records + other.records, bytes + other.bytes, Math.max(newestMs, other.newestMs));
    }
  }

  private final Map<Use, Sum> sums =
      new TreeMap<>(
          Comparator.comparing(Use::topic).thenComparing(Use::keyId).thenComparing(Use::location));

  /** Control batches and empty ones don't count: they are never encrypted. */
  void add(String topic, String location, RecordBatch batch) {
    if (batch.hasData()) {
      sums.merge(
          new Use(
              topic,
              batch.isEncrypted() ? EncryptedBatch.keyId(batch).toString() : PLAIN,
              location),
          new Sum(batch.recordCount(), batch.sizeInBytes(), batch.maxTimestamp()),
          Sum::plus);
    }
  }

  /**
   * @param keys give the ids their names
   */
  ResultTable rows(Keys keys) {
    Map<String, String> names = new TreeMap<>();
    keys.present().forEach((name, key) -> names.put(key.id().toString(), name));
    keys.erased().forEach((name, id) -> names.put(id.toString(), name + " (erased)"));
    ResultTable rows =
        new ResultTable("topic", "key_id", "key", "records", "bytes", "newest", "location");
    sums.forEach(
        (use, sum) ->
            rows.add(
                use.topic(),
                use.keyId(),
                names.get(use.keyId()),
                sum.records(),
                sum.bytes(),
                Instant.ofEpochMilli(sum.newestMs()).toString(),
                use.location()));
    return rows;
  }
}
