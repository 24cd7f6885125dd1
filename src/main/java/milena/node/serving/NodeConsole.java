package milena.node.serving;

import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import milena.access.Requester;
import milena.common.config.ListenerSecurity;
import milena.common.config.ListenersConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.http.HttpHandler;
import milena.http.console.ClusterAccess;
import milena.http.console.Console;
import milena.http.console.ConsolePage;
import milena.http.console.ReachableImage;
import milena.http.console.TopicSchemas;
import milena.http.login.PasswordLogin;
import milena.node.actors.NodeCore;
import milena.streams.link.BrokerLink;
import org.apache.kafka.server.authorizer.Authorizer;

/** Sets up a broker's web console, for the users who could authenticate on its listeners. */
public final class NodeConsole {
  private NodeConsole() {}

  public static HttpHandler of(
      NodeCore core,
      BrokerNetwork network,
      BrokerLink link,
      boolean mayWrite,
      Map<String, ConsolePage> featurePages,
      Function<ClusterAccess, TopicSchemas> schemas) {
    Optional<ListenerSecurity> withPasswords = withPasswords(core);
    Optional<Authorizer> authorizer = network.authorizer();
    if (isClosed(core, network)) {
      return HttpHandler.text(
          403,
          "Nobody can log in to the console: this cluster authenticates clients, but"
              + " not with passwords. Enable SCRAM-SHA-512 on a listener.");
    }
    String listener = listener(core, network);
    ReachableImage images = new ReachableImage(core.images()::current, core.problems()::isDown);
    BiFunction<Optional<Authorizer>, Requester, ConsoleAccess> access =
        (rules, user) ->
            new ConsoleAccess(
                core,
                schemas,
                images,
                link,
                network.apis(),
                rules,
                network.connection("console", user),
                listener);
    return new Console(
        core.config().nodeId(),
        mayWrite,
        access.apply(Optional.empty(), null),
        user -> access.apply(authorizer, user),
        withPasswords.map(
            each ->
                new PasswordLogin(
                    network.server().security(each.listener()),
                    network.server().failingClients(),
                    "the console")),
        featurePages);
  }

  /** Returns the listener whose users the console serves, and by default the schema registry. */
  public static String listener(NodeCore core, BrokerNetwork network) {
    return (isClosed(core, network) ? authenticating(core).findFirst() : withPasswords(core))
        .map(ListenerSecurity::listener)
        .orElseGet(() -> forClients(core.config().listeners()));
  }

  /** Whether clients authenticate, but not with passwords, and no ACLs restrict anonymous users. */
  private static boolean isClosed(NodeCore core, BrokerNetwork network) {
    return authenticating(core).findAny().isPresent()
        && withPasswords(core).isEmpty()
        && network.authorizer().isEmpty();
  }

  private static Optional<ListenerSecurity> withPasswords(NodeCore core) {
    return authenticating(core)
        .filter(each -> each.usesSasl() && PasswordLogin.isPossible(each.mechanisms()))
        .findFirst();
  }

  private static Stream<ListenerSecurity> authenticating(NodeCore core) {
    return core.config().listeners().forClients().stream()
        .map(Listener::name)
        .map(core.config().security()::get)
        .filter(NodeConsole::asksWho);
  }

  /** The first listener that isn't there for the brokers, if there is one. */
  private static String forClients(ListenersConfig listeners) {
    return listeners.forClients().stream()
        .map(Listener::name)
        .filter(name -> !name.equals(listeners.interBroker()))
        .findFirst()
        .orElse(listeners.interBroker());
  }

  private static boolean asksWho(ListenerSecurity listener) {
    return listener != null
        && (listener.usesSasl()
            || listener.usesTls()
                && listener.text("ssl.client.auth").orElse("none").equals("required"));
  }
}
