package milena.cli.client.records;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import milena.cli.client.Json;

/** Holds the records, bytes and duration of a benchmark run. */
record Throughput(long records, double bytes, double seconds) {

  String text() {
    return String.format(
        Locale.ROOT,
        "%,d records in %.1f s: %,.0f/s, %.1f MB/s",
        records,
        seconds,
        records / seconds,
        bytes / 1e6 / seconds);
  }

  ObjectNode asJson() {
    return Json.object()
        .put("records", records)
        .put("seconds", seconds)
        .put("records_per_s", records / seconds)
        .put("mb_per_s", bytes / 1e6 / seconds);
  }
}
