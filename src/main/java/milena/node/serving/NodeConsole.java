package milena.node.serving;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import milena.access.Requester;
import milena.common.config.ListenerSecurity;
import milena.common.config.ListenersConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.http.HttpHandler;
import milena.http.console.Console;
import milena.http.console.PasswordLogin;
import milena.http.console.ReachableImage;
import milena.node.actors.NodeCore;
import milena.streams.link.BrokerLink;
import org.apache.kafka.server.authorizer.Authorizer;

/** Sets up a broker's web console, for the users who could authenticate on its listeners. */
public final class NodeConsole {
  private NodeConsole() {}

  public static HttpHandler of(
      NodeCore core, BrokerNetwork network, BrokerLink link, boolean mayWrite) {
    List<ListenerSecurity> secured =
        core.config().listeners().forClients().stream()
            .map(Listener::name)
            .map(core.config().security()::get)
            .filter(NodeConsole::asksWho)
            .toList();
    Optional<ListenerSecurity> withPasswords =
        secured.stream()
            .filter(each -> each.usesSasl() && PasswordLogin.isPossible(each.mechanisms()))
            .findFirst();
    Optional<Authorizer> authorizer = network.authorizer();
    if (!secured.isEmpty() && withPasswords.isEmpty() && authorizer.isEmpty()) {
      return HttpHandler.text(
          403,
          "Nobody can log in to the console: this cluster authenticates clients, but"
              + " not with passwords. Enable SCRAM-SHA-512 on a listener.");
    }
    String listener =
        withPasswords
            .map(ListenerSecurity::listener)
            .orElseGet(() -> forClients(core.config().listeners()));
    ReachableImage images = new ReachableImage(core.images()::current, core.problems()::isDown);
    BiFunction<Optional<Authorizer>, Requester, ConsoleAccess> access =
        (rules, user) ->
            new ConsoleAccess(
                core,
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
                    network.server().failingClients())));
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
