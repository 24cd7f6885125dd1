package milena.schemas.node;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.common.StartFailure;
import milena.http.HttpHandler;
import milena.http.HttpProfile;
import milena.http.HttpServer;
import milena.http.login.Gate;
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

  /** Enough for an OAuth token with hundreds of groups. */
  private static final int HEADER_BYTES_MAX = 32 << 10;

  private static final HttpHandler RESTARTING =
      request ->
          CompletableFuture.completedFuture(
              RegistryResponses.error(
                  RegistryError.NO_LEADER, "The node is restarting. Retry shortly."));

  private final RestSettings settings;
  private final HttpServer server;

  /** A starting node closes connections, so that clients move on. It has no TLS keys to respond. */
  private volatile boolean isUp;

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
                      HEADER_BYTES_MAX,
                      RegistryResponses::error,
                      () -> isUp));
    } catch (IOException e) {
      throw new StartFailure(RestSettings.LISTENER + ": " + e.getMessage(), e);
    }
    int configured = settings.port().address().getPort();
    if (configured != 0 && configured != server.address().getPort()) {
      LOG.warn(
          "Port {} is in use, so the schema registry takes port {}. Set {} to choose another.",
          configured,
          server.address().getPort(),
          RestSettings.LISTENER);
    }
  }

  /** A run serves clients. */
  public void up(BrokerNetwork network) {
    Gate gate = network.gate("the schema registry", settings.port().securedAs());
    server.serve(
        "/",
        new AllowedOrigins(
            RestSettings.ORIGINS, settings.origins(), new RegistryEndpoint(network, gate)));
    server.offerTls(gate::addTls);
    url = settings.port().url(gate.scheme(), server.address().getPort());
    isUp = true;
    LOG.info("The schema registry is on {}. {}", url, gate.describe());
  }

  /** The run has ended. */
  public void down() {
    isUp = false;
    server.serve("/", RESTARTING);
  }

  public List<String> paths() {
    return server.paths();
  }

  public String url() {
    return url;
  }

  @Override
  public void close() {
    server.close();
  }
}
