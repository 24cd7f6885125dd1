package milena.broker.partition;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class RecoveryProblemsTest extends JUnitSuite {
  @Test
  public void theCountOfOtherPartitionsIsSetOffFromACommand() {
    Problems board = new Problems(1);
    RecoveryProblems problems = new RecoveryProblems(board);
    for (int partition = 0; partition < 3; partition++) {
      problems.stopped(new TopicIdPartition(new Uuid(1, 1), partition), "Run: elect " + partition);
    }
    problems.show(0);
    assertEquals(
        List.of("Run: elect 0 (The broker's log names 2 more such partitions.)"),
        board.own().stream().map(Problem::text).toList());
  }
}
