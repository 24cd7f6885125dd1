package milena.simulation;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Shows that the worlds which a simulation's test runs would find the bugs that are put in. */
public final class SeededBugs {
  private SeededBugs() {}

  /**
   * Runs a world, and fails with a {@link Violation} if an invariant breaks. The seed alone must
   * choose the world's size and faults, whatever the bug is.
   */
  @FunctionalInterface
  public interface World<B> {
    void run(long seed, B bug);
  }

  /**
   * Requires for each bug a world that fails with the bug, and passes without it. Prints the first.
   * {@link RareBugScriptTest} does that for the bugs that have a script.
   *
   * @param none the constant that stands for no bug
   * @param seeds those of the worlds in which the test checks the invariants
   */
  public static <B extends Enum<B>> void requireFound(
      B none, Function<B, LongStream> seeds, World<B> world) {
    List<B> missed = new ArrayList<>(EnumSet.complementOf(EnumSet.of(none)));
    missed.removeAll(RareBugScriptTest.SCRIPTS.keySet());
    missed.removeIf(bug -> isFound(bug, none, seeds.apply(bug).iterator(), world));
    assertEquals("No world has found these bugs", List.of(), missed);
  }

  private static <B> boolean isFound(
      B bug, B none, PrimitiveIterator.OfLong seeds, World<B> world) {
    for (int number = 1; seeds.hasNext(); number++) {
      long seed = seeds.nextLong();
      try {
        world.run(seed, bug);
      } catch (Violation found) {
        world.run(seed, none);
        System.out.printf(
            "%s breaks %s in world %d, seed %d%n", bug, found.invariant, number, seed);
        return true;
      }
    }
    return false;
  }
}
