package milena.node.serving;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import milena.broker.controller.BrokerLifecycle;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.NodePortProtection;
import milena.common.config.SettingsException;
import milena.kafka.server.KafkaServer;
import milena.metadata.ImageSource;
import milena.node.actors.BrokerParts;
import milena.node.network.KafkaListeners;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies dynamic settings of listeners, connection limits and quotas. An open listener keeps its
 * address until the node restarts.
 */
record DynamicListeners(
    KafkaServer server, BrokerParts parts, CompletableFuture<ImageSource> images) {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");
  private static final String WEAK_PORT = "weak node port";

  /** Applies the settings to the server from now on. */
  void follow() {
    parts
        .core()
        .images()
        .subscribe(
            (old, now) -> {
              if (old.configs() != now.configs()) {
                parts.core().forRequests().execute(this::apply);
              }
              if (old.security().quotas() != now.security().quotas()) {
                server.limitClients(now.security().quotas());
              }
            });
  }

  private synchronized void apply() {
    BrokerConfig config = parts.core().settings().broker();
    Set<String> open = server.addresses().keySet();
    if (open.isEmpty()) {
      return; // the node is stopping
    }
    boolean mayOpen = isNodePortProtected(config);
    for (Listener listener : config.listeners().forClients()) {
      if (mayOpen && !open.contains(listener.name())) {
        open(config, listener);
      }
    }
    Set<String> wanted =
        config.listeners().forClients().stream().map(Listener::name).collect(Collectors.toSet());
    for (String name : open) {
      if (!wanted.contains(name)) {
        server.close(name);
        LOG.info("Listener {} is closed.", name);
      }
    }
    parts
        .lifecycle()
        .tell(new BrokerLifecycle.Advertise(KafkaListeners.advertised(config, server)));
    server.limitConnections(KafkaListeners.limits(config));
    for (ListenerSecurity each : config.security().values()) {
      server.secure(each);
    }
  }

  /** A controller stores a change without knowing this broker's file, so it may be unsafe here. */
  private boolean isNodePortProtected(BrokerConfig config) {
    Optional<String> why = NodePortProtection.problem(parts.core().config(), config);
    Problems problems = parts.core().problems();
    if (why.isEmpty()) {
      problems.end(WEAK_PORT, null);
      return true;
    }
    String text =
        "Broker %d opens no new listener, and would not start again, until a dynamic change of its listeners is undone. %s"
            .formatted(config.nodeId(), why.get());
    problems.report(WEAK_PORT, new Problem(Problem.Kind.OTHER, config.nodeId(), text));
    return false;
  }

  private void open(BrokerConfig config, Listener listener) {
    try {
      server.open(KafkaListeners.serverListener(config, listener, images));
      LOG.info("Listener {} is open.", listener);
    } catch (IOException | SettingsException e) {
      LOG.error("{}. The other listeners stay open.", e.getMessage());
    }
  }
}
