package milena.testing;

/** Saves the CPU time that nodes would spend on compiling code for a long run. */
public final class ShortLivedNodes {
  private ShortLivedNodes() {}

  /**
   * Turns off the C2 compiler of {@code milena start}, except in a long chaos run. The collector
   * stays, because the tests of memory limits depend on it.
   */
  public static void tune(ProcessBuilder node) {
    if (System.getProperty("chaos.minutes") == null) {
      node.environment().putIfAbsent("KAFKA_JVM_PERFORMANCE_OPTS", "-XX:TieredStopAtLevel=1");
    }
  }
}
