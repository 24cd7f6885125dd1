package milena.testing;

/**
 * These JUnit categories divide the extended tests into parts. Each {@code .ci/run} includes one
 * part, in this order, and {@code .ci/run --all} and the profiles {@code slow} and {@code all}
 * include all of them. Keep each part below about five minutes.
 *
 * <p>A test belongs here if it takes half a minute or more, and checks a tool or a package, or is a
 * larger variant of a slow test. No guarantee about records may depend on it alone. The names of
 * the parts that need Kubernetes start with "Chart".
 */
public interface Extended extends Slow {
  interface Tools extends Extended {}

  interface ChartGrowth extends Extended {}

  interface Recovery extends Extended {}

  interface ChartRollback extends Extended {}

  interface Projects extends Extended {}

  interface ChartGuard extends Extended {}

  interface Examples extends Extended {}

  interface ChartScaling extends Extended {}

  interface Parity extends Extended {}

  interface ChartSecurity extends Extended {}

  interface Publishing extends Extended {}

  interface ChartRecovery extends Extended {}

  interface Gradle extends Extended {}

  interface ChartRollout extends Extended {}

  interface Embedded extends Extended {}

  interface ChartControllers extends Extended {}
}
