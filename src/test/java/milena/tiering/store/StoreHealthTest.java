package milena.tiering.store;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import milena.common.Problem;
import milena.common.Problems;
import milena.testing.LogLines;
import milena.testing.ShownMetrics;
import milena.tiering.store.StoreHealth.Work;
import org.junit.After;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class StoreHealthTest extends JUnitSuite {
  private static final long TICK_MS = 30_000;

  private final Problems problems = new Problems(7);
  private final LogLines log = new LogLines(Problems.class);
  private long nowMs;
  private final StoreHealth health = new StoreHealth("s3://b", problems, () -> nowMs);

  @After
  public void close() {
    log.close();
  }

  private void fails(Work work, Object subject, IOException failure) {
    Assert.assertThrows(
        IOException.class,
        () ->
            health.watch(
                work,
                subject,
                call -> {
                  throw failure;
                }));
  }

  private void fails(Work work, Object subject) {
    fails(work, subject, new StoreException("it is away"));
  }

  private void succeeds(Work work, Object subject) throws IOException {
    health.watch(work, subject, call -> null);
  }

  private List<String> after(long ms) {
    nowMs += ms;
    health.check();
    return problems.own().stream().map(Problem::text).toList();
  }

  @Test
  public void anOutageOfManyPartitionsIsOneProblemAndTwoLines() throws IOException {
    for (int tick = 0; tick < 10; tick++) {
      for (int partition = 0; partition < 3_000; partition++) {
        fails(Work.COPY, partition);
      }
      after(TICK_MS);
    }
    String text =
        "Node 7 can't use remote storage s3://b: it is away. Its writes fail, and it retries."
            + " Producers continue and no segment is deleted before its upload, so watch its disks.";
    assertEquals(List.of(text), after(0));
    assertEquals(Map.of("milena_tier_store_failing", 1.0), ShownMetrics.by(health));
    for (int partition = 0; partition < 3_000; partition++) {
      succeeds(Work.COPY, partition);
    }
    assertEquals(List.of(), after(StoreHealth.QUIET_MS));
    assertEquals(List.of(text, "Calls to remote storage s3://b no longer fail."), log.all());
  }

  @Test
  public void singleFailuresAndTheNodesOwnAreNoProblem() throws IOException {
    for (int i = 0; i < 3; i++) {
      fails(Work.READ, 1);
      fails(Work.COPY, 1, new IOException("the log's disk"));
      assertEquals(List.of(), after(1_000));
      succeeds(Work.READ, 1);
    }
  }

  @Test
  public void aMissingObjectNamesTheCommandThatGivesUpOnlyItsRecords() {
    fails(Work.READ, 1, new StoreException.Missing("segment"));
    fails(Work.READ, 1, new StoreException.Missing("segment"));
    String text = after(0).get(0);
    assertTrue(text, text.contains("'milena topics skip-gap'"));
  }

  @Test
  public void otherWorkThatSucceedsDoesNotEndIt() throws IOException {
    fails(Work.READ, "lost");
    for (int i = 0; i < 10; i++) {
      fails(Work.READ, "lost");
      succeeds(Work.READ, "another");
      succeeds(Work.LIST, "lost");
      assertEquals(1, after(TICK_MS).size());
    }
    assertEquals(1, log.all().size());
  }

  @Test
  public void itEndsWhenNobodyTriesAnyMore() {
    fails(Work.READ, 1);
    fails(Work.READ, 1);
    assertEquals(1, after(0).size());
    assertEquals(List.of(), after(5 * TICK_MS));
  }

  @Test
  public void changingReasonsAreLoggedRarely() {
    for (int second = 0; second < 30; second++) {
      fails(Work.DELETE, 1, new StoreException("reason " + second));
      after(1_000);
    }
    assertEquals(2, log.all().size());
  }

  @Test
  public void aCallThatHangsIsAProblemBeforeItEnds() throws IOException {
    List<String> told = health.watch(Work.READ, 1, call -> after(StoreHealth.OVERDUE_MS + 1));
    assertTrue(told.get(0), told.get(0).contains("it is too slow, or hangs"));
    assertEquals(told, after(TICK_MS));
    succeeds(Work.READ, 1);
    assertEquals(List.of(), after(StoreHealth.QUIET_MS));
  }

  @Test
  public void aCopyMayTakeHoursWhileItMovesOrWaitsForItsQuota() throws IOException {
    health.watch(
        Work.COPY,
        1,
        call -> {
          TransferThrottle pace = call.during(bytes -> after(3_600_000));
          for (int i = 0; i < 3; i++) {
            pace.await(1);
            after(StoreHealth.OVERDUE_MS);
          }
          return null;
        });
    assertEquals(List.of(), log.all());
  }
}
