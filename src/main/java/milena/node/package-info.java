/**
 * Starts and stops nodes. Applications and the command line use {@link milena.node.MilenaNode}.
 *
 * <p>{@code RunningNode} takes the parsed settings, locks the log directories and opens the
 * optional features ({@code NodeFeatures}). The Kafka listeners, the metadata log and the actor
 * system start in parallel. Until the node is up, it responds to ApiVersions and holds other
 * requests. After one second the listeners refuse connections instead, so that clients try another
 * broker. {@code NodeGuardian} joins the Akka cluster, registers the broker and opens its replicas.
 *
 * <p>A clean shutdown hands over leadership, closes the listeners, flushes the logs and marks the
 * log directories as clean. After a crash, each log recovers from its recovery point. The
 * directories also record the operating system's boot id, so that the controller can tell a process
 * crash, which loses no written data, from a machine crash.
 *
 * <p>One JVM can run any number of nodes. A node's Akka settings are under {@code milena.akka}, and
 * don't affect the application's actor systems. A failed actor restarts if its state is on disk;
 * otherwise the node logs an error and shuts down.
 *
 * <p>Each of these subpackages depends only on those before it: {@code logging}, {@code storage},
 * {@code settings}, {@code network}, {@code actors}, {@code plugins}, {@code serving}. The optional
 * features have their own {@code node} packages, which depend on these.
 */
package milena.node;
