package milena.streams.core;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class CommitRuleTest extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  /** Each record of the log is its index among the emitted ones, which are processed in order. */
  @Test
  public void anOffsetCommitsExactlyTheProcessedRecordsThatTheLogStillHas() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      CommitRule rule = CommitRule.of(1).inTopic(Uuid.ONE_UUID);
      List<Position> emitted = new ArrayList<>();
      List<Integer> log = new ArrayList<>();
      for (int step = 0; step < 100; step++) {
        int choice = random.nextInt(40);
        if (choice == 0) {
          log.clear();
          rule = rule.inTopic(new Uuid(2, step));
        } else if (choice < 4) {
          log.subList(random.nextInt(log.size() + 1), log.size()).clear();
          rule = rule.movedTo(log.size(), 0);
        }
        log.add(emitted.size());
        emitted.add(new Position(PARTITION, 1, rule.run(), log.size(), 0, ""));
        int last = random.nextInt(emitted.size());
        Position gathered =
            emitted.subList(0, last + 1).stream().reduce(Position::later).orElseThrow();
        assertEquals(
            "seed " + seed,
            log.stream().filter(record -> record <= last).count(),
            (long) rule.apply(gathered).map(Position::offset).orElse(0L));
      }
    }
  }

  @Test
  public void anotherAssignmentAndADeletedTopicCommitNothing() {
    Position position = new Position(PARTITION, 1, 90, 0, "");
    assertEquals(Optional.of(position), CommitRule.of(1).apply(position));
    assertEquals(Optional.empty(), CommitRule.of(2).apply(position));
    assertEquals(Optional.empty(), CommitRule.of(1).withDeleted(true).apply(position));
  }
}
