package milena.it.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** The seeded choices of the generators. Few names are in use, so that operations interact. */
final class Choices {
  private final Random random;
  private final int nodes;

  Choices(long seed, int nodes) {
    // Random's first values are alike for consecutive seeds.
    this.random = new Random(new Random(seed).nextLong());
    this.nodes = nodes;
  }

  int nodes() {
    return nodes;
  }

  boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  int between(int min, int max) {
    return min + random.nextInt(max - min + 1);
  }

  @SafeVarargs
  final <T> T oneOf(T... values) {
    return values[random.nextInt(values.length)];
  }

  @SafeVarargs
  final Supplier<Operation> mix(Supplier<Operation>... generators) {
    return () -> generators[random.nextInt(generators.length)].get();
  }

  <T> T from(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  /** Unusual values are rare, so that most requests succeed and build up state. */
  @SafeVarargs
  final <T> T usually(T usual, T... unusual) {
    return oneIn(12) ? unusual[random.nextInt(unusual.length)] : usual;
  }

  <T> T rarelyNull(T usual) {
    return oneIn(6) ? null : usual;
  }

  /** Up to three items, which may be duplicates. */
  <T> List<T> some(Supplier<T> item) {
    return Stream.generate(item).limit(usually(oneOf(1, 1, 2), 0, 3, 3)).toList();
  }

  /** One item each for some keys. The keys are usually distinct. */
  <K, T> List<T> each(Supplier<K> key, Function<K, T> item) {
    Stream<K> keys = some(key).stream();
    return (oneIn(8) ? keys : keys.distinct()).map(item).toList();
  }

  <T> List<T> topics(Function<String, T> item) {
    return each(this::topic, item);
  }

  <T> List<T> partitions(Function<Integer, T> item) {
    return each(this::partition, item);
  }

  List<Integer> partitions() {
    return partitions(index -> index);
  }

  String topic() {
    return usually(oneOf("~a", "~a", "~b"), "~c", "~c", "~in valid", "");
  }

  int partition() {
    return usually(oneOf(0, 0, 0, 1), 2, 99, -1);
  }

  String group() {
    return usually(oneOf("~g", "~g", "~h"), "~unknown", "");
  }

  int broker() {
    return between(1, nodes);
  }

  List<Integer> replicas(int count) {
    List<Integer> brokers = new ArrayList<>(IntStream.rangeClosed(1, nodes).boxed().toList());
    Collections.shuffle(brokers, random);
    return usually(brokers.subList(0, count), List.of(), List.of(1, 1), List.of(9), List.of(-1));
  }

  /** A request in any version, for any broker. */
  Operation request(ApiKeys api, Object... namesAndValues) {
    int latest = api.latestVersion(false);
    return Operation.of(api, namesAndValues)
        .version(oneOf(latest, between(api.oldestVersion(), latest)))
        .to(broker());
  }

  /** A request with a group id, usually for the group's coordinator. */
  Operation groupRequest(ApiKeys api, String group, Object... namesAndValues) {
    return request(api, "group_id", group).with(namesAndValues).to(coordinator(group));
  }

  Object coordinator(String group) {
    return usually(Variable.groupCoordinator(group), broker());
  }

  /** Usually the leader of the most used partition. */
  Object leader() {
    return oneIn(4) ? broker() : Variable.leader("~a", 0);
  }
}
