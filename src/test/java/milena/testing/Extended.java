package milena.testing;

/**
 * This JUnit category marks the slow tests that {@code .ci/run} leaves to {@code .ci/run --all}.
 * The profiles {@code slow} and {@code all} include them.
 *
 * <p>A test belongs here if it takes minutes of CPU time, and either builds other projects or
 * images, or repeats a slow test on a larger scale. No guarantee about records may depend on it
 * alone.
 */
public interface Extended extends Slow {}
