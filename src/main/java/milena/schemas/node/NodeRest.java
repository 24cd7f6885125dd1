package milena.schemas.node;

import io.netty.channel.Channel;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.common.StartFailure;
import milena.http.HttpProfile;
import milena.http.HttpReply;
import milena.http.HttpRequest;
import milena.http.HttpServer;
import milena.node.serving.BrokerNetwork;
import milena.node.settings.RestSettings;
import milena.schemas.core.RegistryError;
import milena.schemas.http.AllowedOrigins;
import milena.schemas.http.RegistryResponses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the schema registry's port, which stays open when the node restarts itself. Thread-safe.
 */
public final class NodeRest implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");
  private static final int THREADS = Math.min(4, Runtime.getRuntime().availableProcessors());
  private static final int CONNECTIONS_MAX = 10_000;

  private final RestSettings settings;
  private final HttpServer server;

  /** Null while the node starts. */
  private volatile RegistryEndpoint endpoint;

  private volatile String url;

  /**
   * @throws StartFailure when the port can't be bound
   */
  public NodeRest(RestSettings settings) {
    this.settings = settings;
    try {
      server =
          settings
              .port()
              .bind(
                  new HttpProfile(
                      "milena-rest",
                      THREADS,
                      CONNECTIONS_MAX,
                      RegistryResponses::error,
                      this::prepare));
    } catch (IOException e) {
      throw new StartFailure(RestSettings.LISTENER + ": " + e.getMessage(), e);
    }
    server.serve("/", new AllowedOrigins(RestSettings.ORIGINS, settings.origins(), this::respond));
    int configured = settings.port().address().getPort();
    if (configured != 0 && configured != server.address().getPort()) {
      LOG.warn(
          "Port {} is in use, so the schema registry takes port {}. Set {} to choose another.",
          configured,
          server.address().getPort(),
          RestSettings.LISTENER);
    }
  }

  /** A starting node closes connections, so that clients move on. It has no TLS keys to respond. */
  private CompletionStage<?> prepare(Channel channel) {
    RegistryEndpoint current = endpoint;
    return CompletableFuture.runAsync(
        current == null ? channel::close : () -> current.prepare(channel), channel.eventLoop());
  }

  private CompletionStage<HttpReply> respond(HttpRequest request) {
    RegistryEndpoint current = endpoint;
    return current == null
        ? CompletableFuture.completedFuture(
            RegistryResponses.error(
                RegistryError.NO_LEADER, "The node is restarting. Retry shortly."))
        : current.respond(request);
  }

  /** A run serves clients. */
  public void up(BrokerNetwork network) {
    RegistryEndpoint started = new RegistryEndpoint(network, settings.securedAs());
    url = settings.port().url(started.usesTls() ? "https" : "http", server.address().getPort());
    endpoint = started;
    LOG.info("The schema registry is on {}, secured as listener {}.", url, started.listener());
  }

  /** The run has ended. */
  public void down() {
    endpoint = null;
  }

  public String url() {
    return url;
  }

  @Override
  public void close() {
    server.close();
  }
}
