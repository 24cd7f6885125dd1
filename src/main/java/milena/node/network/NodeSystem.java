package milena.node.network;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterSettings;
import akka.remote.RemoteSettings;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.membership.ActorAddresses;
import milena.broker.membership.ControllerNames;
import milena.broker.membership.DialingMailbox;
import milena.broker.membership.JoinMailbox;
import milena.common.StartFailure;
import milena.node.settings.Remoting;

/** Starts a node's actor system, named {@code milena}. */
public final class NodeSystem {
  public static final String NAME = ActorAddresses.SYSTEM;

  private static final ClassLoader CLASS_PATH = NodeSystem.class.getClassLoader();

  private NodeSystem() {}

  /** The libraries' default settings. They are read once; concurrent callers wait. */
  public static Config libraryDefaults() {
    return ConfigFactory.defaultReference(CLASS_PATH);
  }

  /**
   * Lets Akka read its main settings, without starting anything.
   *
   * @throws StartFailure when it rejects one
   */
  public static void check(Config config, Remoting remoting) {
    try {
      Config whole = forAkka(config, remoting, List.of()).resolve();
      new akka.actor.ActorSystem.Settings(CLASS_PATH, whole, NAME);
      new RemoteSettings(whole);
      new ClusterSettings(whole, NAME);
    } catch (ConfigException | IllegalArgumentException e) {
      throw new StartFailure(e.getMessage(), e);
    }
  }

  /**
   * @param config the settings under {@code milena}, with defaults
   * @param remoting the addresses of Akka's remoting
   * @param roles the node's roles in the Akka cluster
   * @param port carries remoting; without one, Akka opens a plain port itself
   * @param names where remoting finds the controllers
   * @throws StartFailure when the port is taken
   */
  public static <T> ActorSystem<T> start(
      Behavior<T> guardian,
      Config config,
      Remoting remoting,
      List<String> roles,
      Optional<NodePort> port,
      ControllerNames names) {
    if (port.isEmpty()) {
      remoting.requireFreePort();
    }
    Config whole =
        ConfigFactory.parseMap(
                DialingMailbox.settings(
                    port.isPresent() ? RemotingMailbox.class : DialingMailbox.class))
            .withFallback(ConfigFactory.parseMap(JoinMailbox.SETTINGS))
            .withFallback(forAkka(config, remoting, roles))
            .resolve();
    ActorSystem<T> system = create(guardian, whole, names, port);
    if (port.isPresent() && !port.get().carriesRemoting()) {
      system.terminate();
      throw new StartFailure(
          "This version of Akka opens a port of its own, which Milena can't secure.");
    }
    return system;
  }

  private static <T> ActorSystem<T> create(
      Behavior<T> guardian, Config config, ControllerNames names, Optional<NodePort> port) {
    List<String> loggers = new ArrayList<>(config.getStringList("akka.loggers"));
    loggers.add(0, SystemCreation.FirstActor.class.getName());
    Config whole = config.withValue("akka.loggers", ConfigValueFactory.fromIterable(loggers));
    SystemCreation creation = new SystemCreation();
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(whole).withClassloader(CLASS_PATH), names, creation);
    try {
      return ActorSystem.create(
          Behaviors.setup(
              context -> {
                ReplyAddresses.makeUnique(context.getSystem());
                return guardian;
              }),
          NAME,
          port.map(RemotingMailbox.PortSetup::new).map(setup::withSetup).orElse(setup));
    } catch (LinkageError | VirtualMachineError fatal) {
      creation.abort();
      throw fatal;
    }
  }

  private static Config forAkka(Config config, Remoting remoting, List<String> roles) {
    return ConfigFactory.parseMap(
            Map.of(
                "akka.remote.artery.canonical.hostname",
                ActorAddresses.encode(remoting.host()),
                "akka.remote.artery.canonical.port",
                remoting.port(),
                "akka.remote.artery.bind.hostname",
                remoting.bindHost(),
                "akka.remote.artery.bind.port",
                remoting.bindPort(),
                "akka.remote.artery.transport",
                "tcp",
                "akka.cluster.roles",
                roles,
                // Only the controller judges nodes. A mark in the gossip would block all joins.
                "akka.cluster.unreachable-nodes-reaper-interval",
                "36500d"),
            "this node's place")
        .withFallback(config.getConfig("milena").withOnlyPath("akka"))
        .withFallback(config.withOnlyPath("milena"))
        .withFallback(libraryDefaults());
  }
}
