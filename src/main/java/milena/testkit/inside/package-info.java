/**
 * The part of the test kit that stands beside the nodes, in their JVM: that of the test, or the one
 * that {@code milena-test} starts ({@link milena.testkit.inside.HostProcess}).
 */
package milena.testkit.inside;
