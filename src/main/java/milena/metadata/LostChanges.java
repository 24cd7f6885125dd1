package milena.metadata;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.metadata.MetadataHistory.Term;

/**
 * Lists how far the lost terms of controllers are known to have gone. An operator who accepts a
 * {@link Rollback} accepts these, but not changes that old controllers have made since.
 *
 * @param ends oldest entry first
 */
public record LostChanges(List<End> ends) {
  public static final LostChanges NONE = new LostChanges(List.of());

  /** Twice the terms of one history. A forgotten entry only needs another acceptance. */
  private static final int ENDS_MAX = 128;

  /**
   * The number of the last known event of a {@link Term}. A copy with an {@linkplain
   * MetadataHistory#withUnknownEnd unknown end} has an entry of its own, since it shows no change.
   */
  public record End(long termId, long sequence) {
    private boolean isSameKindAs(End other) {
      return termId == other.termId
          && (sequence == Long.MAX_VALUE) == (other.sequence == Long.MAX_VALUE);
    }
  }

  public LostChanges {
    ends = List.copyOf(ends);
  }

  public boolean includes(MetadataHistory history) {
    return includes(new End(history.lastTerm().id(), history.sequence()));
  }

  private boolean includes(End other) {
    return ends.stream().anyMatch(end -> end.isSameKindAs(other) && end.sequence >= other.sequence);
  }

  public LostChanges plus(MetadataHistory history) {
    List<Term> terms = history.terms();
    LostChanges all = this;
    for (int i = 0; i < terms.size(); i++) {
      long sequence = i + 1 < terms.size() ? terms.get(i + 1).first() - 1 : history.sequence();
      all = all.plus(new End(terms.get(i).id(), sequence));
    }
    return all;
  }

  private LostChanges plus(End added) {
    if (includes(added)) {
      return this;
    }
    List<End> all =
        Stream.concat(ends.stream().filter(end -> !end.isSameKindAs(added)), Stream.of(added))
            .toList();
    return new LostChanges(all.subList(Math.max(0, all.size() - ENDS_MAX), all.size()));
  }

  String format() {
    return ends.stream()
        .map(end -> end.termId + ":" + end.sequence)
        .collect(Collectors.joining(" "));
  }

  static LostChanges parse(String text) {
    return new LostChanges(
        Arrays.stream(text.split(" "))
            .filter(word -> !word.isEmpty())
            .map(word -> word.split(":"))
            .map(numbers -> new End(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])))
            .toList());
  }
}
