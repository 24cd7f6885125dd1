package milena.cli.client.groups;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import milena.cli.client.groups.RedriveProducer.Result;
import milena.cli.client.groups.RedriveProducer.Sent;
import milena.cli.client.groups.RedriveProducer.Unsent;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Redrives a group's dead-letter records in rounds, and commits its progress after each round. A
 * partition stops after a round in which a record must be retried later.
 */
final class Redrive {
  /** A round ends early when its dead letters have so many bytes. */
  private static final int ROUND_BYTES_MAX = 16 << 20;

  /** A new leader repeats a dead letter soon after the first one. */
  private static final int REMEMBERED_MAX = 50_000;

  private static final Comparator<DeadLetter> BY_SOURCE =
      Comparator.comparing((DeadLetter dead) -> dead.source().topic())
          .thenComparing(dead -> dead.source().partition())
          .thenComparing(DeadLetter::sourceOffset);

  private final String group;
  private final SeekingConsumer letters;
  private final RedriveProducer sender;
  private final RedriveReport report;
  private final WaitNotices notices;
  private final Predicate<String> skips;
  private final Set<Object> recent = new LinkedHashSet<>();

  /**
   * @param skips by source topic, whether a record that can't be sent now is given up
   */
  Redrive(
      String group,
      SeekingConsumer letters,
      RedriveProducer sender,
      RedriveReport report,
      WaitNotices notices,
      Predicate<String> skips) {
    this.group = group;
    this.letters = letters;
    this.sender = sender;
    this.report = report;
    this.notices = notices;
    this.skips = skips;
  }

  /**
   * Sends the dead letters of one partition of the dead-letter topic, from a position to an end.
   */
  void run(
      TopicPartition partition,
      RedrivePosition position,
      long end,
      Consumer<OffsetAndMetadata> store) {
    boolean goesOn = true;
    while (goesOn && position.offset() < end) {
      List<ConsumerRecord<byte[], byte[]>> round = round(partition, position.offset(), end);
      long next = round.isEmpty() ? end : round.get(round.size() - 1).offset() + 1;
      round.removeIf(letter -> position.isDone(letter.offset()) || !DeadLetter.isOf(group, letter));
      send(round, position);
      position.moveTo(
          round.stream()
              .map(ConsumerRecord::offset)
              .filter(offset -> !position.isDone(offset))
              .findFirst()
              .orElse(next));
      store.accept(position.stored());
      goesOn = position.offset() == next;
    }
  }

  private List<ConsumerRecord<byte[], byte[]>> round(
      TopicPartition partition, long from, long end) {
    List<ConsumerRecord<byte[], byte[]>> round = new ArrayList<>();
    long next = from;
    long bytes = 0;
    while (round.size() < RedrivePosition.LETTERS_AHEAD_MAX && bytes < ROUND_BYTES_MAX) {
      ConsumerRecord<byte[], byte[]> letter = letters.first(partition, next, end);
      if (letter == null) {
        break;
      }
      round.add(letter);
      next = letter.offset() + 1;
      bytes += letter.serializedKeySize() + letter.serializedValueSize();
    }
    return round;
  }

  /** Notes in the position which dead letters need no further try. */
  private void send(List<ConsumerRecord<byte[], byte[]>> round, RedrivePosition position) {
    Map<DeadLetter, CompletableFuture<Result>> results = new LinkedHashMap<>();
    for (DeadLetter dead : sendable(round, position)) {
      results.put(dead, notices.during(dead, () -> sender.send(dead)));
    }
    results.forEach(
        (dead, pending) -> {
          Result result = notices.during(dead, pending::join);
          if (result instanceof Sent sent) {
            report.sent(dead.source().topic(), sent.isCopy());
            position.done(dead.letter().offset());
          } else if (result instanceof Unsent unsent) {
            boolean waits = unsent.mayPass() && !skips.test(dead.source().topic());
            report.unsent(dead.letter(), unsent.reason(), waits);
            if (!waits) {
              position.done(dead.letter().offset());
            }
          }
        });
  }

  /** One dead letter for each record, in the order of the records. The others are done. */
  private List<DeadLetter> sendable(
      List<ConsumerRecord<byte[], byte[]>> round, RedrivePosition position) {
    List<DeadLetter> sendable = new ArrayList<>();
    for (ConsumerRecord<byte[], byte[]> letter : round) {
      DeadLetter dead = DeadLetter.read(letter).orElse(null);
      if (dead == null) {
        report.unsent(letter, "Its headers name no record.", false);
        position.done(letter.offset());
      } else if (isFirstAboutItsRecord(dead)) {
        sendable.add(dead);
      } else {
        report.repeated();
        position.done(letter.offset());
      }
    }
    sendable.sort(BY_SOURCE);
    return sendable;
  }

  private boolean isFirstAboutItsRecord(DeadLetter dead) {
    if (recent.size() == REMEMBERED_MAX) {
      recent.remove(recent.iterator().next());
    }
    return recent.add(dead.identity());
  }
}
