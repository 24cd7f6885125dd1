package milena.broker.coordinator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import milena.simulation.Happenings;
import milena.simulation.Violation;

/**
 * The coordinators' runtime with the real cores, on one thread from one seed. Followers stall, logs
 * refuse writes, epochs rise, leaders fail over and decisions throw. Then the faults end, and one
 * consumer dies while the others go on committing. These must always hold:
 *
 * <ul>
 *   <li>{@code AckedIsDurable}: what was acknowledged is committed, and later reads see it.
 *   <li>{@code AnswersAreCommitted}, {@code ReadsAreCommitted}, {@code MarkersFollowTheCommit}:
 *       nobody learns of something that may still be lost.
 *   <li>{@code NothingBuildsOnALostWrite}, {@code OneOwner}: the log is a history without gaps.
 *   <li>{@code AllOrNothing}: a transaction's offsets count when its marker is answered, or never.
 *   <li>{@code AllAreAnswered}: in time, however slow the writes are.
 *   <li>{@code OthersGoOn}: a partition is read again only after another leader.
 *   <li>{@code DeadMembersLeave}, {@code GroupsSettle}: within a session after the faults.
 *   <li>{@code NoMessageIsLost}, {@code OnlyMembersNeedActors}: groups start and stop their actors.
 *   <li>{@code MemoryIsTheLog}: in the end, reading the partitions again changes nothing.
 * </ul>
 */
final class RuntimeWorld {
  private static final int FAULTS_END_MS = 40_000;

  /** Time for the last faults to end, a consumer's session of 45 s, and a rebalance. */
  private static final int CLIENTS_END_MS = FAULTS_END_MS + 7_000 + 45_000 + 8_000;

  final Random random;
  final Happenings happenings;
  final RuntimeBug bug;
  long acknowledgements;

  RuntimeWorld(long seed, RuntimeBug bug) {
    this.random = new Random(seed);
    this.happenings = new Happenings(random);
    this.bug = bug;
  }

  /** Returns how many writes were acknowledged. */
  long run() {
    SimulatedGroups groups = new SimulatedGroups(this);
    SimulatedTransactions transactions = new SimulatedTransactions(this);
    SimulatedShareState share = new SimulatedShareState(this);
    pass(CLIENTS_END_MS);
    groups.checkSettled();

    List<List<Object>> seen = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      pass(4_000);
      Object[] states = new Object[3];
      groups.describe(state -> states[0] = state);
      transactions.describe(state -> states[1] = state);
      share.describe(state -> states[2] = state);
      pass(1_000);
      seen.add(Arrays.asList(states));
      List.of(groups.leader, transactions.leader, share.leader).forEach(SimulatedLeader::failOver);
    }
    check(seen.get(0).equals(seen.get(1)), "MemoryIsTheLog", seen);
    return acknowledgements;
  }

  private void pass(long ms) {
    happenings.runUntil(happenings.nowMs() + ms, () -> {});
  }

  void in(long ms, Runnable what) {
    happenings.in(ms, what);
  }

  boolean hasFaults() {
    return happenings.nowMs() < FAULTS_END_MS;
  }

  boolean hasClients() {
    return happenings.nowMs() < CLIENTS_END_MS;
  }

  /** True once in so many times, until the faults end. */
  boolean isFaulty(int times) {
    return hasFaults() && random.nextInt(times) == 0;
  }

  static void check(boolean holds, String invariant, Object what) {
    if (!holds) {
      throw new Violation(invariant, String.valueOf(what));
    }
  }
}
