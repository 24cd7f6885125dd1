package milena.node.actors;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import milena.broker.controller.Controller;
import milena.broker.controller.ControllerHandOver;
import milena.broker.logging.RateLimitedLog;
import milena.broker.membership.ClusterMember;
import milena.broker.partition.PartitionRegistry;
import milena.broker.raft.MetadataLog;
import milena.common.Problems;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.wiring.ApiParts;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.MemberNode;
import milena.metrics.Metrics;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.LoggerFactory;

/**
 * Holds the components that every node has, whatever its roles.
 *
 * @param controller the gateway to the controller
 * @param blocking runs blocking tasks
 * @param refusing the ids of the brokers whose port refuses connections
 * @param metrics the registry to which each component adds its metrics
 * @param taskAssignor the name of the default assignor of streams groups
 */
public record NodeCore(
    ActorSystem<?> system,
    BrokerConfig config,
    MetadataLog log,
    ImageSource images,
    EffectiveSettings settings,
    ActorRef<Controller.Command> controller,
    ControllerHandOver handOver,
    Executor blocking,
    Set<Integer> refusing,
    Metrics metrics,
    Problems problems,
    String taskAssignor) {
  /** The dispatcher of slow work that clients cause. */
  public static final String REQUESTS = "milena.request-dispatcher";

  /** The dispatcher of work that blocks, as on a disk. */
  public static final String BLOCKING = "milena.blocking-dispatcher";

  /** The dispatcher of the actors whose delay would make a live node look dead. */
  public static final String HEARTBEATS = "milena.heartbeat-dispatcher";

  private static final RateLimitedLog FAILURES =
      new RateLimitedLog(LoggerFactory.getLogger("milena.node"));

  /** This run as the cluster knows it. */
  public MemberNode run() {
    return ClusterMember.runOf(config.nodeId(), Cluster.get(system));
  }

  public ControllerClient controllerClient() {
    return new ControllerClient(controller, system.scheduler());
  }

  /**
   * Returns the dependencies that all API handlers share.
   *
   * @param authorizer empty if no authorizer is configured
   * @param slow runs the slow parts of requests
   */
  public ApiParts apiParts(
      PartitionRegistry replicas, Optional<Authorizer> authorizer, Executor slow) {
    return new ApiParts(
        system,
        config,
        settings,
        images,
        new ImageWaits(images),
        controllerClient(),
        replicas,
        authorizer,
        slow);
  }

  /** Runs slow work that clients cause. An Error ends only its task; Akka would end the node. */
  public Executor forRequests() {
    Executor threads = dispatcher(REQUESTS);
    return task ->
        threads.execute(
            () -> {
              try {
                task.run();
              } catch (Throwable e) {
                FAILURES.error("A task for a client request failed", e);
              }
            });
  }

  /** Repeats a task that doesn't block, until the actor system terminates. */
  public Cancellable every(Duration interval, Runnable task) {
    return system
        .scheduler()
        .scheduleWithFixedDelay(interval, interval, task, system.executionContext());
  }

  /**
   * Passes on each image with changed configs, starting with the current one. The listener must not
   * block.
   */
  public void onConfigChange(Consumer<ClusterImage> listener) {
    images.subscribe(
        (old, now) -> {
          if (old.configs() != now.configs()) {
            listener.accept(now);
          }
        });
  }

  public Executor dispatcher(String name) {
    return system.dispatchers().lookup(DispatcherSelector.fromConfig(name));
  }
}
