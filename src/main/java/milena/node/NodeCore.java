package milena.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import java.util.Set;
import java.util.concurrent.Executor;
import milena.broker.controller.Controller;
import milena.broker.raft.MetadataLog;
import milena.common.Problems;
import milena.common.config.BrokerConfig;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metrics.Metrics;

/**
 * The parts that every node has, whatever its roles.
 *
 * @param controller the gateway to the controller
 * @param blocking runs blocking tasks
 * @param refusing the ids of the brokers whose port refuses connections
 * @param metrics where each part adds what it knows
 */
record NodeCore(
    ActorSystem<?> system,
    BrokerConfig config,
    MetadataLog log,
    ImageSource images,
    EffectiveSettings settings,
    ActorRef<Controller.Command> controller,
    Executor blocking,
    Set<Integer> refusing,
    Metrics metrics,
    Problems problems) {}
