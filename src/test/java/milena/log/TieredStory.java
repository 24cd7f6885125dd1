package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import milena.log.LogView.ProducerStateView;
import milena.power.Disk;

/**
 * A tiered replica drops segments that the store has, begins behind the store twice, and leaves the
 * tier. It has no checkpoint files.
 *
 * <p>After a loss of power it starts at 0, or where it has left the tier. It knows the epochs and
 * the producers of all its records, wherever they lie.
 */
public final class TieredStory {
  private static final int RECORDS_PER_EPOCH = 70;

  private TieredStory() {}

  public static void run(Disk disk, Random random) throws Exception {
    Path leaderDirectory = disk.root().resolve("leader");
    TieredHistory at500;
    TieredHistory at700;
    try (TieredLog leader = new TieredLog(leaderDirectory)) {
      fill(leader, 710);
      at500 = leader.log.view().historyUpTo(500);
      at700 = leader.log.view().historyUpTo(700);
      leader.retain(710);
    }
    disk.settle();
    try (TieredLog replica = new TieredLog(disk.root().resolve("t-0"))) {
      promise(disk, "the first records", 0, 0L);
      fill(replica, 210);
      replica.log.flush(NOW);
      promise(disk, "local retention", 210, 0L);
      replica.retain(200);
      fill(replica, 310);
      replica.retain(300);
      fill(replica, 360);

      promise(disk, "a start behind the store", 0, 0L);
      replica.log.restartBehind(at500);
      promise(disk, "the time after it", 500, 0L);
      fill(replica, 570);
      promise(disk, "a second one", 0, 0L);
      replica.log.restartBehind(at700);

      promise(disk, "leaving the tier", 700, 0L, 700L);
      replica.log.leaveTier();
      promise(disk, "the time after it", 700, 700L);

      UncheckedEnd.mark(replica.log.directory(), replica.log.logEndOffset());
      disk.promise("a log that must be compared with remote storage", TieredStory::isUnchecked);
    }
  }

  private static void isUnchecked(Path root) throws Exception {
    try (TieredLog replica = new TieredLog(root.resolve("t-0"))) {
      assertTrue(UncheckedEnd.isMarked(replica.log));
    }
  }

  private static void fill(TieredLog tiered, long end) throws Exception {
    for (long next = tiered.log.logEndOffset() + 10; next <= end; next += 10) {
      tiered.fill(next, epochOf(next - 1));
    }
  }

  private static int epochOf(long offset) {
    return (int) offset / RECORDS_PER_EPOCH;
  }

  private static void promise(Disk disk, String chapter, long flushedEnd, Long... starts) {
    disk.promise(chapter, new Promised(flushedEnd, Set.of(starts)));
  }

  private record Promised(long flushedEnd, Set<Long> starts) implements Disk.Promise {
    @Override
    public void check(Path root) throws Exception {
      try (TieredLog replica = new TieredLog(root.resolve("t-0"))) {
        LogView view = replica.log.view();
        long end = view.logEndOffset();
        assertTrue(replica.extent(), starts.contains(view.logStartOffset()) && end >= flushedEnd);
        assertEquals("damage", -1, replica.log.damagedFrom());
        for (long offset = view.logStartOffset(); offset < end; offset++) {
          assertEquals("epoch of " + offset, epochOf(offset), view.epochOfOffset(offset));
        }
        assertEquals(
            LongStream.range(0, (end + 9) / 10).boxed().toList(),
            view.activeProducers().stream().map(ProducerStateView::producerId).sorted().toList());
        List<TestBatches.Read> local =
            TestBatches.readAll(view, view.localStartOffset(), end, 10_000);
        assertEquals(end - view.localStartOffset(), local.size());
      }
    }
  }
}
