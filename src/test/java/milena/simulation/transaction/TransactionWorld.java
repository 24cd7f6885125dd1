package milena.simulation.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import milena.simulation.Happenings;

/**
 * Programs that copy numbers to several partitions, each copy in one transaction with the program's
 * new offset. Every reader with read_committed must see each number once and in order, whatever
 * fails. After the faults, no transaction stays open and all partitions hold the same numbers.
 */
final class TransactionWorld {
  private static final boolean TRACING = Boolean.getBoolean("simulation.trace");
  private static final int PROGRAMS = 2;
  private static final int COPIES = 2;
  private static final int CALL_TIMEOUT_MS = 30;
  private static final int FAST_MS = 3;
  private static final int LATE_MS = 80;
  private static final long FAULTS_UNTIL_MS = 1_000;
  private static final long SETTLED_BY_MS = 2_500;

  final Bug bug;
  final Happenings happenings;
  final SimulatedCoordinator coordinator;
  final SimulatedOffsets offsets;
  final List<SimulatedCopy> copies = new ArrayList<>();
  private final List<SimulatedProgram> programs = new ArrayList<>();

  TransactionWorld(long seed, Bug bug) {
    this.bug = bug;
    this.happenings = new Happenings(new Random(seed));
    this.coordinator = new SimulatedCoordinator(this);
    this.offsets = new SimulatedOffsets(this);
    for (int i = 0; i < COPIES; i++) {
      copies.add(new SimulatedCopy(this, i, PROGRAMS));
    }
    for (int i = 0; i < PROGRAMS; i++) {
      SimulatedProgram program = new SimulatedProgram(this, i, random().nextBoolean());
      programs.add(program);
      if (random().nextBoolean()) {
        coordinator.useUpEpochs(program.transactionalId);
      }
    }
    programs.forEach(SimulatedProgram::start);
    happenings.every(40, this::fault);
  }

  /** Runs to the end and returns how many numbers were copied. */
  long run() {
    happenings.runUntil(SETTLED_BY_MS, () -> {});
    coordinator.checkSettled();
    long copied = 0;
    for (int program = 0; program < PROGRAMS; program++) {
      long committed = offsets.committed(program);
      for (SimulatedCopy copy : copies) {
        copy.checkSettled(program, committed);
      }
      copied += committed;
    }
    return copied;
  }

  /** Tells what happens, with {@code -Dsimulation.trace=true}. */
  void trace(String format, Object... values) {
    if (TRACING) {
      System.out.printf("%6d %s%n", happenings.nowMs(), format.formatted(values));
    }
  }

  Random random() {
    return happenings.random();
  }

  boolean isFaulty() {
    return happenings.nowMs() < FAULTS_UNTIL_MS;
  }

  List<SimulatedPartition> partitions() {
    List<SimulatedPartition> all = new ArrayList<>(copies);
    all.add(offsets);
    return all;
  }

  SimulatedPartition partition(String topic) {
    return partitions().stream().filter(p -> p.name.topic().equals(topic)).findAny().orElseThrow();
  }

  /**
   * Calls a server. The caller hears null when the connection breaks; nobody knows then whether the
   * request has arrived.
   *
   * @param mayBeLate whether the request may arrive after the caller has given it up
   */
  <R> void call(boolean mayBeLate, Consumer<Consumer<R>> server, Consumer<R> caller) {
    boolean[] responded = new boolean[1];
    Consumer<R> once =
        response -> {
          if (!responded[0]) {
            responded[0] = true;
            caller.accept(response);
          }
        };
    happenings.in(CALL_TIMEOUT_MS, () -> once.accept(null));
    if (happens(1)) {
      return;
    }
    int requestMs = random().nextInt(mayBeLate && happens(2) ? LATE_MS : FAST_MS);
    int responseMs = random().nextInt(happens(7) ? CALL_TIMEOUT_MS : FAST_MS);
    boolean hasResponse = !happens(1);
    happenings.in(
        requestMs,
        () ->
            server.accept(
                response -> {
                  if (hasResponse) {
                    happenings.in(responseMs, () -> once.accept(response));
                  }
                }));
  }

  /** Whether something happens that does so this often, while there are faults. */
  boolean happens(int timesOf40) {
    return isFaulty() && random().nextInt(40) < timesOf40;
  }

  private void fault() {
    if (!isFaulty()) {
      return;
    }
    switch (random().nextInt(4)) {
      case 0 -> coordinator.fail();
      case 1 -> partitions().get(random().nextInt(COPIES + 1)).fail();
      case 2 -> {
        // The old program may go on for a while, as one that was cut off does.
        int at = random().nextInt(PROGRAMS);
        programs.get(at).loseTouch();
        replace(programs.get(at));
      }
      default -> {}
    }
  }

  /** Starts a program's next run, unless it has one already. */
  void replace(SimulatedProgram program) {
    if (programs.get(program.number) == program) {
      SimulatedProgram next = new SimulatedProgram(this, program.number, random().nextBoolean());
      programs.set(program.number, next);
      happenings.in(random().nextInt(30), next::start);
    }
  }
}
