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
public final class Extended {
  private Extended() {}

  public interface Tools extends Slow {}

  public interface ChartGrowth extends Slow {}

  public interface Recovery extends Slow {}

  public interface ChartRollback extends Slow {}

  public interface Projects extends Slow {}

  public interface ChartGuard extends Slow {}

  public interface Examples extends Slow {}

  public interface ChartScaling extends Slow {}

  public interface Parity extends Slow {}

  public interface ChartSecurity extends Slow {}

  public interface Publishing extends Slow {}

  public interface ChartRecovery extends Slow {}

  public interface Gradle extends Slow {}

  public interface ChartRollout extends Slow {}

  public interface Embedded extends Slow {}

  public interface ChartControllers extends Slow {}
}
