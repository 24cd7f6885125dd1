package milena.testing;

/**
 * This JUnit category marks the test classes and methods that {@code mvn verify} leaves to {@code
 * mvn verify -Pslow}.
 *
 * <p>A test belongs here if it takes more than about five seconds, or needs more than a JDK and
 * Maven: another program, root, S3Proxy, the release archive or the Debian package.
 */
public interface Slow {}
