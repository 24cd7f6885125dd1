package milena.metadata.placement;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class DirectoryRoomTest extends JUnitSuite {
  private static final long GIB = 1L << 30;

  @Rule public final SeedRule seeds = new SeedRule();

  /** How many of twelve new partitions the first of two disks of 100 GiB gets. */
  private static int shareOfFirst(long firstFreeGib, long secondFreeGib) {
    long[] free = {firstFreeGib * GIB, secondFreeGib * GIB};
    int[] replicas = new int[2];
    for (int i = 0; i < 12; i++) {
      int chosen =
          DirectoryRoom.choose(
              List.of(0, 1),
              each -> new DirectoryRoom(100 * GIB, free[each], replicas[each]),
              false);
      replicas[chosen]++;
    }
    return replicas[0];
  }

  @Test
  public void newPartitionsAreSpreadByRoom() {
    assertEquals(6, shareOfFirst(55, 95));
    assertEquals(4, shareOfFirst(30, 95));
    assertEquals(0, shareOfFirst(7, 100));
    assertEquals(6, shareOfFirst(2, 2));
  }

  @Test
  public void aCopyGetsAtLeastTheRoomThatTheBalancerExpects() {
    Random random = seeds.random();
    for (int round = 0; round < 1_000; round++) {
      List<DirectoryRoom> directories =
          IntStream.rangeClosed(0, random.nextInt(4))
              .mapToObj(
                  any ->
                      new DirectoryRoom(100 * GIB, random.nextLong(100 * GIB), random.nextInt(50)))
              .toList();
      double expected = DirectoryRoom.ofNextCopy(directories);
      DirectoryRoom chosen = DirectoryRoom.choose(directories, each -> each, true);
      assertTrue(directories.toString(), expected <= 0 || chosen.roomBytes() >= expected);
    }
  }

  @Test
  public void aDiskMayBeMeasuredAgainDuringTheChoice() {
    AtomicLong freeGib = new AtomicLong(90);
    assertEquals(
        "only",
        DirectoryRoom.choose(
            List.of("only"),
            any -> new DirectoryRoom(100 * GIB, freeGib.getAndDecrement() * GIB, 0),
            true));
  }

  @Test
  public void copiesThatStartTogetherShareTheRoom() {
    assertEquals(2, copiesOfFirst(98, 85));
    assertEquals(4, copiesOfFirst(98, 20));
  }

  /** How many of four copies the first of two disks of 100 GiB gets. */
  private static int copiesOfFirst(long... freeGib) {
    int[] copies = new int[2];
    for (int i = 0; i < 4; i++) {
      int chosen =
          DirectoryRoom.choose(
              List.of(0, 1),
              each -> new DirectoryRoom(100 * GIB, freeGib[each] * GIB, copies[each], copies[each]),
              true);
      copies[chosen]++;
    }
    return copies[0];
  }
}
