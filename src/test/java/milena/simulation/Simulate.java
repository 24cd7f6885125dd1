package milena.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import milena.simulation.mirror.MirrorWorld;

/**
 * Runs as many seeds as wanted on all processors, each as one {@link Scenario}, as a {@link
 * CompactionWorld} and as a mirror: {@code mvn -Psimulate -Dseeds=1000000}. It ends at the first
 * that goes wrong, and says how to repeat that one.
 */
public final class Simulate {
  private static final long WORD_EVERY_SECONDS = 10;

  private final long first;
  private final long count;
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong acknowledgements = new AtomicLong();
  private final AtomicBoolean failed = new AtomicBoolean();
  private final long startNanos = System.nanoTime();

  private Simulate(long first, long count) {
    this.first = first;
    this.count = count;
  }

  /** How many seeds, and optionally the first seed; the others follow it. */
  public static void main(String[] arguments) throws InterruptedException {
    boolean isGiven = arguments.length > 1 && !arguments[1].isEmpty();
    long first = isGiven ? Long.decode(arguments[1]) : System.nanoTime();
    Simulate simulate = new Simulate(first, Long.parseLong(arguments[0]));
    if (!simulate.run()) {
      System.exit(1);
    }
  }

  private boolean run() throws InterruptedException {
    int threads = (int) Math.min(Runtime.getRuntime().availableProcessors(), count);
    System.out.println(count + " seeds from " + first + " on, on " + threads + " threads");
    List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      Thread worker = new Thread(this::work, "worlds-" + i);
      worker.start();
      workers.add(worker);
    }
    for (Thread worker : workers) {
      worker.join(TimeUnit.SECONDS.toMillis(WORD_EVERY_SECONDS));
      while (worker.isAlive()) {
        tell("so far");
        worker.join(TimeUnit.SECONDS.toMillis(WORD_EVERY_SECONDS));
      }
    }
    tell(failed.get() ? "before one went wrong" : "and none went wrong");
    return !failed.get();
  }

  private void work() {
    long next = begun.getAndIncrement();
    while (next < count && !failed.get()) {
      simulate(first + next);
      next = begun.getAndIncrement();
    }
  }

  private void simulate(long seed) {
    try {
      acknowledgements.addAndGet(new ReplicationWorld(seed).run().acknowledgements());
      new CompactionWorld(seed).run();
      new MirrorWorld(seed).run();
      done.incrementAndGet();
    } catch (Throwable wrong) {
      if (failed.compareAndSet(false, true)) {
        wrong.printStackTrace();
        System.out.println(
            "A world of seed "
                + seed
                + " went wrong; its story: mvn -Psimulate -Dseeds=1 -Dseed="
                + seed
                + " -Dsimulation.trace=true");
      }
    }
  }

  private void tell(String when) {
    System.out.printf(
        "%,d seeds, %,d records acknowledged, %,d s: %s%n",
        done.get(),
        acknowledgements.get(),
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
        when);
  }
}
