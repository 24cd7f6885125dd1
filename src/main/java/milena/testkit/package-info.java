/**
 * Provides brokers for testing Kafka applications: a temporary broker ({@link
 * milena.testkit.DisposableBroker}) and a cluster whose nodes can be stopped, killed, restarted,
 * paused and cut off ({@link milena.testkit.MilenaCluster}). Both have {@link
 * milena.testkit.Faults}, and {@link milena.testkit.Contents} for assertions. {@link
 * milena.testkit.junit4.MilenaRule} and {@link milena.testkit.junit5.MilenaTest} start them for
 * JUnit.
 *
 * <p>With the artifact {@code milena-test} the nodes run in a process of their own; with {@code
 * milena}, in the test's JVM. So this package needs no library, and reaches the nodes only through
 * {@link milena.testkit.Nodes}.
 */
package milena.testkit;
