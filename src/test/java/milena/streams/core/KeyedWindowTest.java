package milena.streams.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What starts and what is released, in examples and against a naive model. */
public class KeyedWindowTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private KeyedWindow<Integer, Integer, Integer> window = new KeyedWindow<>(3, 10, 100);
  private final Map<Integer, KeyedWindow<Integer, Integer, Integer>.Entry> running =
      new HashMap<>();

  /** A record is its own offset, and the hundreds of that number are its assignment. */
  private void add(Object key, int... records) {
    for (int record : records) {
      window.add(record / 100, key, record, 1, record);
    }
  }

  private List<Integer> started() {
    List<Integer> started = new ArrayList<>();
    for (var entry = window.start(); entry != null; entry = window.start()) {
      running.put(entry.record(), entry);
      started.add(entry.record());
    }
    return started;
  }

  private List<Integer> releasedBy(int finished) {
    window.finish(running.remove(finished));
    List<Integer> released = new ArrayList<>();
    for (Integer offset = window.nextOffset(); offset != null; offset = window.nextOffset()) {
      released.add(offset);
    }
    return released;
  }

  @Test
  public void aSlowKeyHoldsUpOnlyItselfAndTheCommitsOfItsPartition() {
    add("slow", 1, 2);
    add("b", 5, 9);
    add("c", 100);
    assertEquals(List.of(1, 5, 100), started());
    assertEquals(List.of(), releasedBy(5));
    assertEquals(List.of(100), releasedBy(100));
    assertEquals(List.of(9), started());
    assertEquals(List.of(), releasedBy(9));
    assertEquals(List.of(1), releasedBy(1));
    assertEquals(List.of(2), started());
    assertEquals(List.of(2, 5, 9), releasedBy(2));
    assertTrue(window.isDrained());
  }

  @Test
  public void bytesAreComparedByContentAndNullKeysWaitForNothing() {
    window = new KeyedWindow<>(10, 10, 100);
    ByteBuffer read = ByteBuffer.wrap(new byte[] {8});
    add(new byte[] {7}, 1);
    add(new byte[] {7}, 2);
    add(read, 3);
    add(null, 4, 5);
    assertEquals(List.of(1, 3, 4, 5), started());
    read.get();
    add(ByteBuffer.wrap(new byte[] {8}), 6);
    assertEquals(List.of(), started());
    releasedBy(3);
    assertEquals(List.of(6), started());
  }

  @Test
  public void waitingRecordsAreLimitedByTheirSize() {
    window.add(0, "a", 1, 500, 1);
    assertFalse(window.hasRoom());
    started();
    assertTrue(window.hasRoom());
    window.add(0, "a", 2, 100, 2);
    assertFalse(window.hasRoom());
    window.drop(assignment -> true);
    assertTrue(window.hasRoom());
  }

  @Test
  public void afterAFailureOnlyOlderRecordsStart() {
    add("a", 1, 2);
    add("b", 3);
    add("a", 4);
    assertEquals(List.of(1, 3), started());
    window.fail(running.remove(3));
    assertEquals(List.of(1), releasedBy(1));
    assertEquals(List.of(2), started());
    assertFalse(window.isDrained());
    assertEquals(List.of(2), releasedBy(2));
    assertEquals(List.of(), started());
    assertTrue(window.isDrained());
  }

  @Test
  public void aPartitionThatComesBackWaitsForTheStepsOfItsEarlierAssignment() {
    add("a", 1, 2);
    assertEquals(List.of(1), started());
    assertEquals(List.of(0), window.drop(assignment -> assignment == 0));
    add("a", 101, 102);
    assertEquals(List.of(), started());
    assertEquals(List.of(), releasedBy(1));
    assertEquals(List.of(101), started());
  }

  private record Sent(int number, int assignment, int key) {}

  @Test
  public void randomRunsMatchANaiveModel() {
    Random random = seeds.random();
    for (int run = 0; run < 200; run++) {
      new Model(random).run();
    }
  }

  /** Scans plain lists for each decision. */
  private final class Model {
    private final Random random;
    private final int parallelism;
    private final int maxRecords;
    private final int[] assignments = {0, 1, 2};
    private final List<Sent> unreleased = new ArrayList<>();
    private final List<Sent> waiting = new ArrayList<>();
    private final List<Sent> active = new ArrayList<>();
    private final Set<Sent> finished = new HashSet<>();

    Model(Random random) {
      this.random = random;
      this.parallelism = 1 + random.nextInt(6);
      this.maxRecords = 1 + random.nextInt(30);
      window = new KeyedWindow<>(parallelism, maxRecords, Long.MAX_VALUE);
    }

    void run() {
      for (int step = 0; step < 300 || !active.isEmpty(); step++) {
        assertEquals(unreleased.size() < maxRecords, window.hasRoom());
        int choice = step < 300 ? random.nextInt(50) : 49;
        if (choice == 0) {
          reassign(random.nextInt(assignments.length));
        } else if (choice < 30 && window.hasRoom()) {
          arrive(new Sent(step, assignments[random.nextInt(3)], random.nextInt(8)));
        } else if (!active.isEmpty()) {
          finish(active.remove(random.nextInt(active.size())));
        }
        assertEquals(start(), started());
        assertNull(window.nextOffset());
      }
      assertEquals(List.of(), unreleased);
      assertTrue(window.isDrained());
    }

    private void reassign(int partition) {
      int lost = assignments[partition];
      assignments[partition] += assignments.length;
      window.drop(assignment -> assignment == lost);
      unreleased.removeIf(sent -> sent.assignment == lost);
      waiting.removeIf(sent -> sent.assignment == lost);
    }

    private void arrive(Sent sent) {
      window.add(sent.assignment, sent.key, sent.number, 1, sent.number);
      unreleased.add(sent);
      waiting.add(sent);
    }

    private void finish(Sent done) {
      finished.add(done);
      List<Sent> released =
          unreleased.stream()
              .filter(sent -> sent.assignment == done.assignment)
              .takeWhile(finished::contains)
              .toList();
      unreleased.removeAll(released);
      assertEquals(released.stream().map(Sent::number).toList(), releasedBy(done.number));
    }

    private List<Integer> start() {
      List<Integer> started = new ArrayList<>();
      for (Sent sent : List.copyOf(waiting)) {
        if (active.size() < parallelism && active.stream().noneMatch(a -> a.key == sent.key)) {
          waiting.remove(sent);
          active.add(sent);
          started.add(sent.number);
        }
      }
      return started;
    }
  }
}
