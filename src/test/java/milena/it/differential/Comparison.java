package milena.it.differential;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.it.differential.Allowance.Scope;

/** Runs sequences on a Kafka cluster and on a Milena cluster, and compares the responses. */
record Comparison(List<InetSocketAddress> kafka, List<InetSocketAddress> milena) {
  /** The first unexplained mismatch of each operation, for as long as the states are the same. */
  List<Mismatch> mismatches(List<Operation> operations) {
    var expected = Background.run(() -> Session.observe(kafka, operations));
    List<Observation> actual = Session.observe(milena, operations);
    return mismatches(operations, expected.join(), actual);
  }

  static List<Mismatch> mismatches(
      List<Operation> operations, List<Observation> expected, List<Observation> actual) {
    List<Mismatch> found = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      List<Operation> soFar = operations.subList(0, i + 1);
      // The state can diverge without a differing path.
      if (Allowances.cover(
          Scope.SIDE_EFFECT, new Mismatch(soFar, "", expected.get(i), actual.get(i)))) {
        break;
      }
      Optional<Mismatch> first =
          Mismatch.between(soFar, expected.get(i), actual.get(i)).stream()
              .filter(mismatch -> !Allowances.cover(Scope.VALUE, mismatch))
              .findFirst();
      first.filter(mismatch -> !Allowances.cover(Scope.OUTCOME, mismatch)).ifPresent(found::add);
      if (first.isPresent() && operations.get(i).changesState()) {
        break;
      }
    }
    return found;
  }

  /**
   * Removes ever smaller runs of operations, while a mismatch of the same kind remains.
   *
   * @param kept the number of leading operations that stay
   */
  Mismatch shrink(Mismatch mismatch, int kept, Instant deadline) {
    Mismatch shortest = mismatch;
    for (int run = mismatch.operations().size(); run > 0; run /= 2) {
      int from = kept;
      while (from < shortest.operations().size() - 1 && Instant.now().isBefore(deadline)) {
        List<Operation> fewer = new ArrayList<>(shortest.operations());
        fewer.subList(from, Math.min(from + run, fewer.size() - 1)).clear();
        Optional<Mismatch> same =
            mismatches(fewer).stream()
                .filter(other -> other.kind().equals(mismatch.kind()))
                .findFirst();
        if (same.isPresent()) {
          shortest = same.get();
        } else {
          from += run;
        }
      }
    }
    return shortest;
  }
}
