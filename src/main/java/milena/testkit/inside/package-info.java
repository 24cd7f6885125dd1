/**
 * Contains the part of the test kit that runs in the nodes' JVM and may use all of Milena. That JVM
 * is the test's own, or the child that {@code milena-test} starts ({@link
 * milena.testkit.inside.HostProcess}).
 *
 * <p>Nodes are started with a {@code ClientFilter}, which puts the test's {@code FaultFilter} in
 * front of the authorization checks and handlers. Production nodes have no such filter, and no
 * setting can add one.
 */
package milena.testkit.inside;
