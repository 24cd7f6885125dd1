/**
 * Runs a test's nodes in a child JVM, which {@link milena.testkit.process.ChildJvm} starts from a
 * {@link milena.testkit.process.Bundle}. This package may use only the JDK, because {@code
 * milena-test} has no other classes on the test's class path.
 *
 * <p>A call takes this path: {@code MilenaCluster} → {@code Caller} → {@code Pipe} → {@code Callee}
 * → {@code LocalNodes}. The pipe is the child's standard input and output, so only the test can
 * write to it, and the child exits with the test's JVM. Arguments and results must be serializable
 * types of the JDK or the test kit. A result whose type is a Milena interface stays in the child,
 * and the test gets a proxy.
 */
package milena.testkit.process;
