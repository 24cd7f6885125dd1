package milena.metadata;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import milena.metadata.RecoveryNote.Brokers;
import milena.metadata.RecoveryNote.Dispute;
import milena.metadata.RecoveryNote.End;
import milena.metadata.RecoveryNote.Epoch;

/** The stored form of a {@link RecoveryNote}: each entry has numbers, with spaces between them. */
final class RecoveryNoteEntries {
  private static final String DISPUTE = "dispute";
  private static final String BASELINE = "baseline";
  private static final String END = "end.";
  private static final String LOSSES = "losses";

  private RecoveryNoteEntries() {}

  static RecoveryNote decode(Map<String, String> entries) {
    if (entries.isEmpty()) {
      return RecoveryNote.NONE;
    }
    Map<Epoch, Integer> epochs = new HashMap<>();
    for (Epoch which : Epoch.values()) {
      ints(entries, which.name()).ifPresent(epoch -> epochs.put(which, epoch.get(0)));
    }
    Map<Brokers, Set<Integer>> brokers = new HashMap<>();
    for (Brokers which : Brokers.values()) {
      ints(entries, which.name()).ifPresent(ids -> brokers.put(which, Set.copyOf(ids)));
    }
    Map<Integer, End> ends = new HashMap<>();
    EntryCodec.withPrefix(END, entries)
        .forEach(
            (broker, text) -> {
              long[] n = numbers(text);
              ends.put(Integer.valueOf(broker), new End(n[0], (int) n[1], n[2], n[3]));
            });
    return new RecoveryNote(
        epochs,
        brokers,
        ends,
        ints(entries, BASELINE).map(broker -> broker.get(0)).orElse(-1),
        Optional.ofNullable(entries.get(DISPUTE))
            .map(RecoveryNoteEntries::numbers)
            .map(n -> new Dispute((int) n[0], n[1] != 0, (int) n[2], n[3])),
        ints(entries, LOSSES).orElse(List.of()));
  }

  static Map<String, String> encode(RecoveryNote note) {
    Map<String, String> entries = new HashMap<>();
    note.epochs().forEach((which, epoch) -> entries.put(which.name(), epoch.toString()));
    note.brokers().keySet().forEach(which -> entries.put(which.name(), text(note.get(which))));
    note.ends()
        .forEach(
            (broker, end) ->
                entries.put(
                    END + broker,
                    text(
                        List.of(
                            end.brokerEpoch(), end.epoch(), end.offset(), end.committedEnd()))));
    if (note.baselineBroker() >= 0) {
      entries.put(BASELINE, Integer.toString(note.baselineBroker()));
    }
    note.dispute()
        .map(it -> List.of(it.claimant(), it.isCertain() ? 1 : 0, it.epoch(), it.offset()))
        .ifPresent(numbers -> entries.put(DISPUTE, text(numbers)));
    if (!note.losses().isEmpty()) {
      entries.put(LOSSES, text(note.losses()));
    }
    return entries;
  }

  private static Optional<List<Integer>> ints(Map<String, String> entries, String name) {
    return Optional.ofNullable(entries.get(name))
        .map(text -> Arrays.stream(numbers(text)).mapToObj(number -> (int) number).toList());
  }

  private static long[] numbers(String text) {
    return Arrays.stream(text.split(" ")).mapToLong(Long::parseLong).toArray();
  }

  private static String text(Collection<? extends Number> numbers) {
    return numbers.stream().map(String::valueOf).collect(Collectors.joining(" "));
  }
}
