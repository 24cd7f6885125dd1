package milena.testing;

import java.util.List;

/** Saves the CPU time that nodes would spend on compiling code for a long run. */
public final class ShortLivedNodes {
  private ShortLivedNodes() {}

  /**
   * Turns off the C2 compiler of {@code bin/milena}, except in a long chaos run. The collector
   * stays, because the tests of memory limits depend on it.
   */
  public static void tune(ProcessBuilder node) {
    if (System.getProperty("chaos.minutes") == null) {
      // Only start reads the first variable, and some tests replace the second.
      for (String variable : List.of("KAFKA_JVM_PERFORMANCE_OPTS", "MILENA_OPTS")) {
        node.environment().putIfAbsent(variable, "-XX:TieredStopAtLevel=1");
      }
    }
  }
}
