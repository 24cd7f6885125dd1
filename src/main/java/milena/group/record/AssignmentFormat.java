package milena.group.record;

import static milena.common.Codec.INT32;
import static milena.common.Codec.UUID;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import milena.common.Codec;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Encodes assignments: partitions by their topics, or tasks by their subtopologies. Both are stored
 * in order, as lists of numbers.
 *
 * @param <O> the id of a topic or a subtopology
 * @param <P> a partition or a task
 */
record AssignmentFormat<O extends Comparable<O>, P>(
    Codec<O> owner,
    Function<P, O> ownerOf,
    ToIntFunction<P> numberOf,
    BiFunction<O, Integer, P> unit) {

  private static final Codec<List<Integer>> NUMBERS = INT32.list();

  static final AssignmentFormat<Uuid, TopicIdPartition> PARTITIONS =
      new AssignmentFormat<>(
          UUID, TopicIdPartition::topicId, TopicIdPartition::partition, TopicIdPartition::new);

  /** The units of one owner, and the epochs in which the member got them. */
  private record Entry<O>(O owner, List<Integer> numbers, List<Integer> epochs) {}

  /**
   * Units with the epochs in which the member got them.
   *
   * @param hasEpochs whether the epochs are stored
   * @param unknown the epoch of units that were stored without one
   */
  Codec<Map<P, Integer>> codec(boolean hasEpochs, int unknown) {
    Codec<Entry<O>> entry =
        Codec.struct(
            fields ->
                new Entry<>(
                    fields.next(owner, Entry::owner),
                    fields.next(NUMBERS, Entry::numbers),
                    hasEpochs ? fields.tag(0, NUMBERS, Entry::epochs, List.of()) : List.of()));
    return entry.list().as(entries -> unitsOf(entries, unknown), this::entriesOf);
  }

  /** Gives units that are stored without epochs the same form as others. */
  static <P> Map<P, Integer> withoutEpochs(Set<P> units) {
    return units.stream().collect(Collectors.toMap(unit -> unit, unit -> 0));
  }

  private Map<P, Integer> unitsOf(List<Entry<O>> entries, int unknown) {
    Map<P, Integer> units = new HashMap<>();
    for (Entry<O> entry : entries) {
      for (int k = 0; k < entry.numbers().size(); k++) {
        units.put(
            unit.apply(entry.owner(), entry.numbers().get(k)),
            k < entry.epochs().size() ? entry.epochs().get(k) : unknown);
      }
    }
    return units;
  }

  private List<Entry<O>> entriesOf(Map<P, Integer> units) {
    Map<O, Map<Integer, Integer>> owners = new TreeMap<>();
    units.forEach(
        (each, epoch) ->
            owners
                .computeIfAbsent(ownerOf.apply(each), id -> new TreeMap<>())
                .put(numberOf.applyAsInt(each), epoch));
    List<Entry<O>> entries = new ArrayList<>();
    owners.forEach(
        (id, its) ->
            entries.add(new Entry<>(id, List.copyOf(its.keySet()), List.copyOf(its.values()))));
    return entries;
  }
}
