package milena.schemas.node;

import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import milena.access.Requester;
import milena.http.HttpHandler;
import milena.http.HttpReply;
import milena.http.HttpRequest;
import milena.http.login.Gate;
import milena.node.actors.BrokerParts;
import milena.node.serving.BrokerNetwork;
import milena.schemas.http.RegistryApi;
import milena.schemas.http.RegistryUser;

/**
 * Serves the schema registry of a running broker to the users that its gate admits. The first
 * request starts the registry. Thread-safe.
 */
final class RegistryEndpoint implements HttpHandler {
  private static final String CLIENT_ID = "schema-registry";

  private final BrokerNetwork network;
  private final Gate gate;
  private HttpHandler api;

  RegistryEndpoint(BrokerNetwork network, Gate gate) {
    this.network = network;
    this.gate = gate;
  }

  @Override
  public CompletionStage<HttpReply> respond(HttpRequest request) {
    return api().respond(request);
  }

  @Override
  public Stream<String> paths() {
    return api().paths();
  }

  private synchronized HttpHandler api() {
    if (api == null) {
      BrokerParts broker = network.parts();
      api =
          new RegistryApi(
              broker.feature(NodeSchemas.class).get(),
              broker.core().images().current().clusterId().orElseThrow(),
              request -> gate.admit(request).thenApply(this::user));
    }
    return api;
  }

  private RegistryUser user(Requester requester) {
    return new RegistryUser(
        network.connection(CLIENT_ID, gate, requester).context(), network.authorizer());
  }
}
