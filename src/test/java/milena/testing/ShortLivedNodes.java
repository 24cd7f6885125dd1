package milena.testing;

/** Saves the CPU time that nodes would spend on compiling code for a long run. */
public final class ShortLivedNodes {
  private static final String COMPILER_OPTIONS =
      "-XX:InlineSmallCode=600 -XX:FreqInlineSize=100 -XX:MaxInlineLevel=9";

  private ShortLivedNodes() {}

  /**
   * Gives {@code milena start} the compiler options of {@code milena dev}, except in a long chaos
   * run. The collector stays, because the tests of memory limits depend on it.
   */
  public static void tune(ProcessBuilder node) {
    if (System.getProperty("chaos.minutes") == null) {
      node.environment().putIfAbsent("KAFKA_JVM_PERFORMANCE_OPTS", COMPILER_OPTIONS);
    }
  }
}
