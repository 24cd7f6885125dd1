package milena.it.differential;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A path at which the responses to the last of these operations differ. */
record Mismatch(
    List<Operation> operations, String path, Observation fromKafka, Observation fromMilena) {
  /**
   * All differences, the most telling first: a different error code explains the values below it.
   */
  static List<Mismatch> between(List<Operation> operations, Observation kafka, Observation milena) {
    return Stream.of(kafka, milena)
        .flatMap(observation -> observation.values().keySet().stream())
        .distinct()
        .filter(path -> !kafka.get(path).equals(milena.get(path)))
        .sorted(
            Comparator.comparing((String path) -> !path.endsWith("error_code"))
                .thenComparing(path -> path.split("\\[").length))
        .map(path -> new Mismatch(operations, path, kafka, milena))
        .toList();
  }

  Operation operation() {
    return operations.get(operations.size() - 1);
  }

  String kafka() {
    return fromKafka.get(path);
  }

  String milena() {
    return fromMilena.get(path);
  }

  /** The path of another field of the same item. */
  String sibling(String field) {
    return path.substring(0, path.lastIndexOf('.') + 1) + field;
  }

  boolean follows(Predicate<Operation> earlier) {
    return operations.subList(0, operations.size() - 1).stream().anyMatch(earlier);
  }

  /** The API and the path without keys: {@code Metadata.topics.error_code}. */
  String field() {
    return operation().api().name + "." + path.replaceAll("\\[[^]]*]", "");
  }

  /** Mismatches of one kind probably have the same cause. */
  String kind() {
    return path.endsWith("error_code") ? field() + " " + kafka() + " " + milena() : field();
  }

  @Override
  public String toString() {
    return "%s is %s in Kafka, but %s in Milena, after:%n  %s"
        .formatted(
            path,
            kafka(),
            milena(),
            operations.stream().map(Operation::toString).collect(Collectors.joining("\n  ")));
  }
}
