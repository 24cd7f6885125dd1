package milena.node;

import akka.dispatch.ExecutionContexts;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import milena.node.actors.NodeCore;
import scala.concurrent.ExecutionContext;

/**
 * Lists the executors of a node's actors, timer and sockets. A test kit pauses or disconnects a
 * node by blocking their threads. The metadata log's own threads are not included, since they
 * communicate through actors.
 *
 * @param network nothing comes in or goes out without these, if the control stream of Akka's
 *     remoting is set to run beside its other streams
 * @param inner all others
 * @param ports the addresses of the node's listeners
 */
public record NodeExecutors(
    List<Executor> network, List<Executor> inner, List<InetSocketAddress> ports) {
  private static final String REMOTING = "akka.remote.default-remote-dispatcher";
  private static final List<String> ACTORS =
      List.of(
          "akka.actor.default-dispatcher",
          "akka.actor.internal-dispatcher",
          "milena.partition-dispatcher",
          "milena.coordinator-dispatcher",
          "milena.blocking-dispatcher",
          NodeCore.REQUESTS,
          NodeCore.HEARTBEATS,
          "milena.read-ahead-dispatcher",
          "milena.raft-dispatcher");

  private static final ExecutionContext AT_ONCE = ExecutionContexts.fromExecutor(Runnable::run);

  /** Without a delay, a task would run on the caller's thread, not on the timer's. */
  private static final Duration SOON = Duration.ofMillis(1);

  /** The executor of {@link #network} that carries the messages between nodes' actors. */
  public Executor remoting() {
    return network.get(network.size() - 1);
  }

  static NodeExecutors of(NodeCore core, List<Executor> eventLoops, List<InetSocketAddress> ports) {
    List<Executor> network = new ArrayList<>(eventLoops);
    network.add(core.dispatcher(REMOTING));
    List<Executor> inner = new ArrayList<>();
    inner.add(command -> core.system().scheduler().scheduleOnce(SOON, command, AT_ONCE));
    ACTORS.forEach(name -> inner.add(core.dispatcher(name)));
    return new NodeExecutors(List.copyOf(network), List.copyOf(inner), List.copyOf(ports));
  }
}
