package milena.schemas.node;

import io.netty.channel.Channel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.access.Requester;
import milena.http.HttpHandler;
import milena.http.HttpReply;
import milena.http.HttpRequest;
import milena.http.login.HttpAuthenticator;
import milena.kafka.authentication.SecureListener;
import milena.node.actors.BrokerParts;
import milena.node.serving.BrokerNetwork;
import milena.node.serving.InProcessConnection;
import milena.node.serving.NodeConsole;
import milena.schemas.core.RegistryError;
import milena.schemas.http.RegistryApi;
import milena.schemas.http.RegistryResponses;
import milena.schemas.http.RegistryUser;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Serves the schema registry of a running broker, with the TLS, users and ACLs of one of its Kafka
 * listeners. The first request starts the registry. Thread-safe.
 */
public final class RegistryEndpoint implements HttpHandler {
  private static final String CLIENT_ID = "schema-registry";

  private final BrokerNetwork network;
  private final String listener;

  /** Null if the listener is open to all. */
  private final SecureListener security;

  private final Optional<HttpAuthenticator> authenticator;
  private HttpHandler api;

  /**
   * @param securedAs empty for the console's listener
   */
  public RegistryEndpoint(BrokerNetwork network, Optional<String> securedAs) {
    this.network = network;
    this.listener =
        securedAs.orElseGet(() -> NodeConsole.listener(network.parts().core(), network));
    this.security = network.server().security(listener);
    this.authenticator =
        Optional.ofNullable(security)
            .map(
                each ->
                    new HttpAuthenticator(
                        each, network.server().failingClients(), "the schema registry"));
  }

  public String listener() {
    return listener;
  }

  public boolean usesTls() {
    return security != null && security.tls() != null;
  }

  /** Adds the listener's TLS to a new connection. */
  public void prepare(Channel channel) {
    if (usesTls() && isListenerRemoved()) {
      channel.close(); // The listener has released its keys.
    } else if (usesTls()) {
      network.server().encrypt(channel, security);
    }
  }

  @Override
  public CompletionStage<HttpReply> respond(HttpRequest request) {
    if (isListenerRemoved()) {
      return CompletableFuture.completedFuture(
          RegistryResponses.error(
              503,
              "The listener "
                  + listener
                  + ", which secures this port, is closed. Use another node."));
    }
    return api().respond(request);
  }

  /**
   * Listeners can change at runtime, and the port must not become less secure than its listener.
   */
  private boolean isListenerRemoved() {
    return network.server().security(listener) != security
        || !network.server().addresses().containsKey(listener);
  }

  private synchronized HttpHandler api() {
    if (api == null) {
      BrokerParts broker = network.parts();
      api =
          new RegistryApi(
              broker.feature(NodeSchemas.class).get(),
              broker.core().images().current().clusterId().orElseThrow(),
              this::authenticate);
    }
    return api;
  }

  private CompletionStage<RegistryUser> authenticate(HttpRequest request) {
    return authenticator
        .map(each -> each.authenticate(request))
        .orElseGet(() -> CompletableFuture.completedFuture(Requester.anonymous(request.client())))
        .thenApply(this::user);
  }

  private RegistryUser user(Requester requester) {
    if (requester == null) {
      throw new RegistryError(
          401, "Unauthorized. Send the password (Basic) or the token (Bearer) of a Kafka user.");
    }
    InProcessConnection connection =
        new InProcessConnection(CLIENT_ID, listener, requester, network.eventLoop());
    return new RegistryUser(
        connection.context(ApiKeys.METADATA, (short) 0, CLIENT_ID), network.authorizer());
  }
}
