/**
 * A second JVM that does a test's bidding. {@link milena.testkit.process.ChildJvm} starts it from a
 * {@link milena.testkit.process.Bundle}, and calls of interfaces travel through its standard input
 * and output, where nobody else can send any. It ends when its input does, and so never outlives
 * the test's JVM. This package needs nothing but the JDK.
 */
package milena.testkit.process;
