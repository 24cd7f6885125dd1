package milena.streams.port;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import milena.common.TopicIdPartition;
import milena.streams.link.ReadRequest;
import milena.streams.port.FetchSchedule.Fetch;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Which reads share a fetch, on which connection, and how long it may wait. */
public class FetchScheduleTest extends JUnitSuite {
  private static final int SHORT_MS = 10;
  private static final int LONG_MS = 500;
  private static final Set<TopicIdPartition> FIRST =
      Set.of(new TopicIdPartition(new Uuid(1, 1), 0));

  private final FetchSchedule schedule = new FetchSchedule(SHORT_MS, LONG_MS);
  private long nowMs;

  @Test
  public void idlePartitionsShareOneLongPoll() {
    longPoll(0, 1, 2);
  }

  @Test
  public void aPartitionThatComesBackPassesTheLongPoll() {
    longPoll(0, 1);
    read(2);
    schedule.finished(1, expect(1, SHORT_MS, 2), Set.of(), nowMs);
    read(2);
    expect(1, SHORT_MS, 2);
  }

  @Test
  public void idlePartitionsMergeAgain() {
    Fetch idle = longPoll(0, 1);
    read(2);
    Fetch beside = expect(1, SHORT_MS, 2);
    schedule.finished(0, idle, Set.of(), nowMs);
    read(0, 1);
    assertEquals(FetchSchedule.NONE, schedule.due(nowMs));
    schedule.finished(1, beside, Set.of(), nowMs);
    read(2);
    expect(0, LONG_MS, 0, 1, 2);
  }

  @Test
  public void aStreamThatKeepsUpNeedsOneLongPollForEachResponse() {
    schedule.finished(0, longPoll(0, 1), FIRST, nowMs);
    read(1);
    assertEquals(FetchSchedule.NONE, schedule.due(nowMs));
    read(0);
    expect(0, LONG_MS, 1, 0);
  }

  @Test
  public void idlePartitionsWaitOnlyBrieflyForASlowStream() {
    schedule.finished(0, longPoll(0, 1), FIRST, nowMs);
    read(1);
    nowMs = schedule.wakeMs();
    assertEquals(FetchSchedule.LINGER_MS, nowMs);
    expect(0, LONG_MS, 1);
    read(0);
    expect(1, SHORT_MS, 0);
  }

  @Test
  public void aPartitionWithRecordsDoesNotWaitForAnother() {
    Fetch both = longPoll(0, 1);
    schedule.finished(0, both, both.reads().keySet(), nowMs);
    read(1);
    expect(0, SHORT_MS, 1);
  }

  @Test
  public void readsGatherWhileBothConnectionsAreBusy() {
    read(0);
    Fetch first = expect(0, SHORT_MS, 0);
    read(1);
    expect(1, SHORT_MS, 1);
    read(2, 3);
    assertEquals(FetchSchedule.NONE, schedule.due(nowMs));
    schedule.finished(0, first, FIRST, nowMs);
    expect(0, SHORT_MS, 2, 3);
  }

  @Test
  public void aFetchNamesAPartitionOnce() {
    read(0, 0, 1);
    expect(0, SHORT_MS, 0, 1);
    expect(1, SHORT_MS, 0);
  }

  private Fetch longPoll(Integer... partitions) {
    read(partitions);
    schedule.finished(0, expect(0, SHORT_MS, partitions), Set.of(), nowMs);
    read(partitions);
    return expect(0, LONG_MS, partitions);
  }

  private void read(Integer... partitions) {
    for (int partition : partitions) {
      ReadRequest request =
          new ReadRequest(new TopicIdPartition(new Uuid(1, 1), partition), 0, 100, LONG_MS, false);
      schedule.add(new FetchSchedule.Read(request, new CompletableFuture<>()));
    }
  }

  private Fetch expect(int connection, int waitMs, Integer... partitions) {
    assertEquals(connection, schedule.due(nowMs));
    Fetch fetch = schedule.take(connection);
    assertEquals(waitMs, fetch.waitMs());
    assertEquals(
        List.of(partitions),
        fetch.reads().keySet().stream().map(TopicIdPartition::partition).toList());
    return fetch;
  }
}
