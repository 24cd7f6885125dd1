package milena.testing;

/**
 * This JUnit category marks the slow tests that {@code .ci/run} leaves to {@code .ci/run --all}.
 * The profiles {@code slow} and {@code all} include them.
 *
 * <p>A test belongs here if it takes half a minute or more, and checks a tool, a package or the
 * tests themselves, or is a larger variant of a slow test. No guarantee about records may depend on
 * it alone.
 */
public interface Extended extends Slow {}
