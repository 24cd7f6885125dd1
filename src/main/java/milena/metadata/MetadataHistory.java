package milena.metadata;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Identifies the events that an image consists of. Their number doesn't: a metadata log that was
 * restored from an older copy gives the same numbers, and the same Raft terms, to other events. So
 * each controller records a random id with its first commit, much as a partition's log records its
 * leader epochs. Controllers of earlier releases recorded none, which only extends the last term.
 *
 * @param clusterId empty before the first event
 * @param sequence the number of the last event
 * @param rollbackEpoch the {@link Rollback#epoch} after that event
 * @param terms the latest controllers, oldest first
 */
public record MetadataHistory(
    String clusterId, long sequence, int rollbackEpoch, List<Term> terms) {
  private static final int TERMS_KEPT = 64;

  /** Stands for the events before the first recorded term. */
  private static final Term UNRECORDED = new Term(0, 0);

  /** One controller's events, from the number {@code first} on. */
  public record Term(long first, long id) {}

  /** Each term's id is stored by the number of its first event. */
  static final EntryCodec<List<Term>> TERMS =
      new EntryCodec<>(
          entries ->
              entries.entrySet().stream()
                  .map(
                      each ->
                          new Term(Long.parseLong(each.getKey()), Long.parseLong(each.getValue())))
                  .sorted(Comparator.comparingLong(Term::first))
                  .toList(),
          terms -> {
            Map<String, String> entries = new HashMap<>();
            terms.forEach(term -> entries.put(Long.toString(term.first), Long.toString(term.id)));
            return entries;
          });

  public MetadataHistory {
    terms = List.copyOf(terms);
  }

  public static MetadataHistory of(ClusterImage image) {
    List<Term> terms = HiddenConfig.HISTORY.in(image);
    return new MetadataHistory(
        image.clusterId().orElse(""),
        image.lastSequence(),
        Rollback.of(image).epoch(),
        terms.isEmpty() ? List.of(UNRECORDED) : terms);
  }

  /** Has only the last term, which is all that {@link #contains} needs of its argument. */
  public static MetadataHistory endOf(ClusterImage image) {
    MetadataHistory all = of(image);
    return new MetadataHistory(
        all.clusterId, all.sequence, all.rollbackEpoch, List.of(all.lastTerm()));
  }

  /** The event that a new controller must add to its first commit. */
  public MetadataEvent nextTerm(long id) {
    List<Term> kept =
        new ArrayList<>(terms.subList(Math.max(0, terms.size() + 1 - TERMS_KEPT), terms.size()));
    kept.add(new Term(sequence + 1, id));
    return HiddenConfig.HISTORY.replacedBy(kept);
  }

  /** Whether this history has all events of the other, as far as its terms can show. */
  public boolean contains(MetadataHistory other) {
    return other.sequence <= sequence && !divergesFrom(other);
  }

  /** Whether the two histories are known to have different events with the same number. */
  public boolean divergesFrom(MetadataHistory other) {
    long shared = Math.min(sequence, other.sequence);
    Term own = termAt(shared);
    Term theirs = other.termAt(shared);
    return own != null && theirs != null && !own.equals(theirs)
        || lacksRollbackOf(other)
        || other.lacksRollbackOf(this);
  }

  private boolean lacksRollbackOf(MetadataHistory other) {
    return sequence >= other.sequence && rollbackEpoch < other.rollbackEpoch;
  }

  /** Returns null if the term is no longer kept. */
  private Term termAt(long event) {
    for (int i = terms.size() - 1; i >= 0; i--) {
      if (terms.get(i).first <= event) {
        return terms.get(i);
      }
    }
    return null;
  }

  Term lastTerm() {
    return terms.get(terms.size() - 1);
  }

  /** The history of a copy whose original may have gone on. No other history contains it. */
  public MetadataHistory withUnknownEnd() {
    return new MetadataHistory(clusterId, Long.MAX_VALUE, rollbackEpoch, terms);
  }

  public boolean hasUnknownEnd() {
    return sequence == Long.MAX_VALUE;
  }

  /** Formats the end of the history as one line. */
  public String format() {
    Term last = lastTerm();
    return sequence + " " + rollbackEpoch + " " + last.first + " " + last.id + " " + clusterId;
  }

  /** Reverses {@link #format}. */
  public static MetadataHistory parse(String line) {
    String[] fields = line.split(" ", 5);
    Term last = new Term(Long.parseLong(fields[2]), Long.parseLong(fields[3]));
    return new MetadataHistory(
        fields[4], Long.parseLong(fields[0]), Integer.parseInt(fields[1]), List.of(last));
  }
}
