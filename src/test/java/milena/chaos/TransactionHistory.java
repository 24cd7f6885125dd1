package milena.chaos;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.chaos.Finding.Kind;

/**
 * This history compares the outcomes that transactional producers saw with what {@code
 * read_committed} consumers finally read. Records are numbers that are sent once each.
 */
final class TransactionHistory {
  /** What a producer knows of its transaction. */
  enum Outcome {
    COMMITTED,
    /** It was never asked to be committed, or was aborted. */
    ABORTED,
    /** Its commit was not answered. */
    UNKNOWN
  }

  private record Transaction(List<Long> records, Outcome outcome) {}

  private final List<Transaction> transactions = new ArrayList<>();

  synchronized void ended(List<Long> records, Outcome outcome) {
    transactions.add(new Transaction(List.copyOf(records), outcome));
  }

  synchronized long count(Outcome outcome) {
    return transactions.stream().filter(t -> t.outcome() == outcome).count();
  }

  /**
   * Compares the transactions with all records of both topics.
   *
   * @param written what readers of committed records find where the transactions wrote
   * @param copied what they find in the topic that those records were copied to in transactions
   */
  synchronized List<Finding> compare(List<Long> written, List<Long> copied) {
    List<Finding> findings = new ArrayList<>();
    Set<Long> there = once("written", written, findings);
    for (Transaction transaction : transactions) {
      long present = transaction.records().stream().filter(there::contains).count();
      if (present > 0 && transaction.outcome() == Outcome.ABORTED) {
        findings.add(new Finding(Kind.ABORTED_SEEN, transaction.toString()));
      } else if (present < transaction.records().size()
          && transaction.outcome() == Outcome.COMMITTED) {
        findings.add(new Finding(Kind.LOST, "of " + transaction + " only " + present));
      } else if (present > 0 && present < transaction.records().size()) {
        findings.add(new Finding(Kind.HALF_SEEN, "of " + transaction + " only " + present));
      }
    }
    Set<Long> copies = once("copied", copied, findings);
    findings.addAll(missing(Kind.SKIPPED, "not copied", there, copies));
    findings.addAll(missing(Kind.VANISHED, "copied and not there", copies, there));
    return findings;
  }

  private static Set<Long> once(String how, List<Long> records, List<Finding> findings) {
    Map<Long, Integer> counts = new HashMap<>();
    records.forEach(record -> counts.merge(record, 1, Integer::sum));
    counts.forEach(
        (record, count) -> {
          if (count > 1) {
            findings.add(
                new Finding(Kind.DUPLICATE, "%d is %s %d times".formatted(record, how, count)));
          }
        });
    return counts.keySet();
  }

  private static List<Finding> missing(Kind kind, String what, Set<Long> of, Set<Long> in) {
    Set<Long> missing = new HashSet<>(of);
    missing.removeAll(in);
    return missing.isEmpty() ? List.of() : List.of(new Finding(kind, what + ": " + missing));
  }
}
