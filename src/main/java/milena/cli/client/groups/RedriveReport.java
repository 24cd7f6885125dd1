package milena.cli.client.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.cli.client.ResultTable;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Counts and formats the outcomes of a redrive. */
final class RedriveReport {
  private static final int LISTED_MAX = 1000;

  private final boolean isDryRun;
  private final Map<String, Long> sentByTopic = new TreeMap<>();
  private final ResultTable unsent =
      new ResultTable("letter_partition", "letter_offset", "record", "next_call", "reason");
  private long fromCopies;
  private long repeated;
  private long skipped;
  private long waiting;

  RedriveReport(boolean isDryRun) {
    this.isDryRun = isDryRun;
  }

  void sent(String topic, boolean isCopy) {
    sentByTopic.merge(topic, 1L, Long::sum);
    fromCopies += isCopy ? 1 : 0;
  }

  void repeated() {
    repeated++;
  }

  /**
   * @param waits whether the next call tries it again
   */
  void unsent(ConsumerRecord<byte[], byte[]> letter, String reason, boolean waits) {
    if (skipped + waiting < LISTED_MAX) {
      String record =
          DeadLetter.read(letter)
              .map(dead -> dead.source() + "@" + dead.sourceOffset())
              .orElse(null);
      unsent.add(letter.partition(), letter.offset(), record, waits ? "tries" : "skips", reason);
    }
    waiting += waits ? 1 : 0;
    skipped += waits ? 0 : 1;
  }

  /** The first of the dead letters that weren't sent. */
  ResultTable unsent() {
    return unsent;
  }

  List<String> sentences() {
    List<String> lines = new ArrayList<>();
    String send = isDryRun ? "Would send" : "Sent";
    sentByTopic.forEach(
        (topic, count) ->
            lines.add("%s %s back to %s.".formatted(send, counted(count, "record"), topic)));
    if (fromCopies > 0) {
      lines.add(
          "Sent from the dead-letter copy, since the original no longer exists: %d."
              .formatted(fromCopies));
    }
    if (repeated > 0) {
      lines.add(
          "Skipped %s with the same original as another."
              .formatted(counted(repeated, "dead-letter record")));
    }
    if (waiting > 0) {
      lines.add(
          "Stopped early. Fix the cause and run the command again to continue, or skip"
              + " these records with --skip.");
    }
    long all = skipped + waiting;
    if (all > 0) {
      lines.add(
          "Can't send %s%s:"
              .formatted(
                  counted(all, "dead-letter record"),
                  all > LISTED_MAX ? ", the first " + LISTED_MAX + " being" : ""));
    }
    return lines;
  }

  private static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  ObjectNode addTo(ObjectNode json) {
    return json.put("dry_run", isDryRun)
        .put("sent", sentByTopic.values().stream().mapToLong(Long::longValue).sum())
        .putPOJO("sent_by_topic", sentByTopic)
        .put("from_copies", fromCopies)
        .put("repeated", repeated)
        .put("skipped", skipped)
        .put("waiting", waiting)
        .putPOJO("unsent", unsent);
  }
}
