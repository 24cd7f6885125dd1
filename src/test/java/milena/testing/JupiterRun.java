package milena.testing;

import static org.junit.Assert.assertEquals;

import java.util.Arrays;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs JUnit 5 tests from a test of ours, as a user's build would. */
public final class JupiterRun {
  private JupiterRun() {}

  /** Runs the classes together, and says how it went. */
  public static TestExecutionSummary of(Class<?>... classes) {
    LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
    Arrays.stream(classes).map(DiscoverySelectors::selectClass).forEach(request::selectors);
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    return listener.getSummary();
  }

  /** Fails unless the classes have this many tests, and all pass. */
  public static void passes(int tests, Class<?>... classes) {
    TestExecutionSummary summary = of(classes);
    if (!summary.getFailures().isEmpty()) {
      TestExecutionSummary.Failure first = summary.getFailures().get(0);
      throw new AssertionError(first.getTestIdentifier().getDisplayName(), first.getException());
    }
    assertEquals(tests, summary.getTestsSucceededCount());
  }
}
