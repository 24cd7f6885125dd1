package milena.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.chaos.process.Namespaces;

/**
 * A run by hand: {@code java -cp ... -Dchaos.minutes=60 -Dchaos.nodes=5 milena.chaos.ChaosMain}.
 * Ends with 1 when something was found.
 */
final class ChaosMain {
  private ChaosMain() {}

  public static void main(String[] arguments) throws Exception {
    long seed = Long.getLong("seed", System.nanoTime());
    ChaosRun.Result result =
        ChaosRun.run(options(seed, Integer.getInteger("chaos.minutes", 10) * 60));
    System.out.println("seed " + seed + ": " + result.story());
    System.out.println("faults: " + result.faults());
    System.out.println("operator: " + result.actions());
    System.out.println("errors told to clients: " + result.errors());
    result.findings().forEach(System.out::println);
    System.exit(result.findings().isEmpty() ? 0 : 1);
  }

  /** What the system properties ask for. */
  static ChaosRun.Options options(long seed, int seconds) {
    int nodes = Integer.getInteger("chaos.nodes", 3);
    // A fault of many nodes, or a slow action, would take all the time of a brief run.
    boolean isLong = seconds >= 60;
    return new ChaosRun.Options(
        seed,
        nodes,
        Duration.ofSeconds(seconds),
        4,
        Integer.getInteger("chaos.rate", 100),
        ChaosRun.PROTOCOLS.size(),
        Namespaces.possible() && !Boolean.getBoolean("chaos.loopback"),
        Boolean.getBoolean("chaos.mirror"),
        Boolean.getBoolean("chaos.secure"),
        named("chaos.faults", Faults.Fault.class, fault -> isLong || fault.isOfOneNode()),
        named("chaos.operator", Operator.Action.class, action -> isLong || action.isQuick()),
        Integer.getInteger("chaos.operator.every", 5),
        Path.of(System.getProperty("chaos.home", "target/chaos"))
            .resolve(Long.toString(seed))
            .toAbsolutePath());
  }

  /** Those that a property names, as in {@code -Dchaos.faults=KILL,PAUSE}; else the usual ones. */
  private static <T extends Enum<T>> Set<T> named(
      String property, Class<T> type, Predicate<T> isUsual) {
    String names = System.getProperty(property);
    Stream<T> chosen =
        names == null
            ? EnumSet.allOf(type).stream().filter(isUsual)
            : Arrays.stream(names.split(","))
                .filter(name -> !name.isEmpty())
                .map(name -> Enum.valueOf(type, name));
    return chosen.collect(Collectors.toCollection(() -> EnumSet.noneOf(type)));
  }
}
