package milena.node.serving;

import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import milena.http.HttpHandler;
import milena.http.console.ClusterAccess;
import milena.http.console.Console;
import milena.http.console.ConsolePage;
import milena.http.console.ReachableImage;
import milena.http.console.TopicSchemas;
import milena.http.login.Gate;
import milena.node.actors.NodeCore;
import milena.streams.link.BrokerLink;
import org.apache.kafka.server.authorizer.Authorizer;

/** Wires a broker's web console. */
public final class NodeConsole {
  private static final String CLIENT_ID = "console";

  private NodeConsole() {}

  public static HttpHandler of(
      BrokerNetwork network,
      BrokerLink link,
      Gate gate,
      boolean mayWrite,
      Map<String, ConsolePage> featurePages,
      Function<ClusterAccess, TopicSchemas> schemas) {
    NodeCore core = network.parts().core();
    ReachableImage images = new ReachableImage(core.images()::current, core.problems()::isDown);
    BiFunction<Optional<Authorizer>, InProcessConnection, ConsoleAccess> access =
        (authorizer, connection) ->
            new ConsoleAccess(core, schemas, images, link, network.apis(), authorizer, connection);
    return new Console(
        core.config().nodeId(),
        mayWrite,
        access.apply(Optional.empty(), network.connection(CLIENT_ID, null)),
        user -> access.apply(network.authorizer(), network.connection(CLIENT_ID, gate, user)),
        gate,
        featurePages);
  }
}
