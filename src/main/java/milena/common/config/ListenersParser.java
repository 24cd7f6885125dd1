package milena.common.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.common.config.ListenersConfig.Listener;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Parses and checks the listener settings. */
final class ListenersParser {
  private static final Pattern LISTENER =
      Pattern.compile("([^\\s:/]+)://\\[?([\\w\\-%.:]*)\\]?:(-?\\d+)");

  private final ConfigLayers layers;
  private final Set<BrokerConfig.Role> roles;
  private final List<String> problems;

  ListenersParser(ConfigLayers layers, Set<BrokerConfig.Role> roles, List<String> problems) {
    this.layers = layers;
    this.roles = roles;
    this.problems = problems;
  }

  ListenersConfig parse() {
    List<String> controllers =
        layers.list("controller.listener.names").stream().map(ListenersParser::upper).toList();
    Map<String, SecurityProtocol> protocols = protocols(controllers);
    List<Listener> bound = listeners("listeners", protocols);
    List<Listener> advertised = listeners("advertised.listeners", protocols);
    checkBound(bound);
    checkControllers(bound, controllers);
    checkAdvertised(bound, advertised, controllers);
    String interBroker = interBroker(bound, controllers);
    return new ListenersConfig(
        bound, advertised, interBroker, controllers, ofControllers(controllers, protocols));
  }

  private Map<String, SecurityProtocol> protocols(List<String> controllers) {
    Map<String, SecurityProtocol> protocols = new HashMap<>();
    for (String pair : layers.text("listener.security.protocol.map").split(",")) {
      String[] parts = pair.trim().split(":");
      if (parts.length != 2) {
        problems.add("listener.security.protocol.map: '" + pair + "' is not NAME:PROTOCOL");
        continue;
      }
      try {
        protocols.put(upper(parts[0]), SecurityProtocol.valueOf(upper(parts[1])));
      } catch (IllegalArgumentException e) {
        problems.add(
            "listener.security.protocol.map: there is no security protocol '" + parts[1] + "'");
      }
    }
    if (!layers.isSet("listener.security.protocol.map") && isAllPlain(protocols)) {
      controllers.forEach(name -> protocols.putIfAbsent(name, SecurityProtocol.PLAINTEXT));
    }
    return protocols;
  }

  /** The protocol of the listener by which nodes reach the controllers. */
  private SecurityProtocol ofControllers(
      List<String> controllers, Map<String, SecurityProtocol> protocols) {
    SecurityProtocol protocol = controllers.isEmpty() ? null : protocols.get(controllers.get(0));
    if (protocol == null && problems.isEmpty()) {
      problems.add(
          "listener.security.protocol.map: must have controller listener " + controllers.get(0));
    }
    return protocol;
  }

  private boolean isAllPlain(Map<String, SecurityProtocol> protocols) {
    return layers.list("listeners").stream()
        .map(LISTENER::matcher)
        .filter(Matcher::matches)
        .map(each -> protocols.get(upper(each.group(1))))
        .allMatch(protocol -> protocol == null || protocol == SecurityProtocol.PLAINTEXT);
  }

  private List<Listener> listeners(String setting, Map<String, SecurityProtocol> protocols) {
    List<Listener> listeners = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (String text : layers.list(setting)) {
      Matcher matcher = LISTENER.matcher(text);
      if (!matcher.matches() || !isPort(matcher.group(3))) {
        problems.add(setting + ": '" + text + "' is not NAME://host:port");
        continue;
      }
      String name = upper(matcher.group(1));
      SecurityProtocol protocol = protocols.get(name);
      if (!names.add(name)) {
        problems.add(setting + ": " + name + " is listed twice; each listener needs its own name");
      } else if (protocol == null) {
        problems.add(
            setting
                + ": there is no security protocol for listener "
                + name
                + " in listener.security.protocol.map");
      } else {
        int port = Integer.parseInt(matcher.group(3));
        listeners.add(new Listener(name, matcher.group(2), port, protocol));
      }
    }
    return listeners;
  }

  private static boolean isPort(String digits) {
    return digits.length() <= 5
        && Integer.parseInt(digits) >= 0
        && Integer.parseInt(digits) <= 65535;
  }

  private void checkBound(List<Listener> bound) {
    Set<String> ports = new HashSet<>();
    for (Listener each : bound) {
      boolean ipv6 = each.host().contains(":");
      if (each.port() != 0 && !ports.add(each.port() + (ipv6 ? "v6" : ""))) {
        problems.add(
            "listeners: each listener needs its own port, but " + each.port() + " is listed twice");
      }
    }
    if (bound.isEmpty() && problems.isEmpty()) {
      problems.add("listeners: at least one listener is needed");
    }
  }

  private void checkControllers(List<Listener> bound, List<String> controllers) {
    boolean listens = bound.stream().anyMatch(each -> controllers.contains(each.name()));
    if (controllers.isEmpty()) {
      problems.add("controller.listener.names: must name at least one controller listener");
    } else if (roles.contains(BrokerConfig.Role.CONTROLLER)) {
      if (!listens) {
        problems.add(
            "controller.listener.names: a controller must have at least one of "
                + controllers
                + " in listeners");
      }
    } else if (listens) {
      problems.add(
          "controller.listener.names: a node that is only a broker must have none of "
              + controllers
              + " in listeners");
    }
    boolean forClients = bound.stream().anyMatch(each -> !controllers.contains(each.name()));
    if (roles.contains(BrokerConfig.Role.BROKER) && !forClients) {
      problems.add("listeners: a broker needs a listener that is not for controllers");
    } else if (!roles.contains(BrokerConfig.Role.BROKER) && forClients && !roles.isEmpty()) {
      problems.add(
          "listeners: a node that is only a controller may only have those of"
              + " controller.listener.names");
    }
  }

  private void checkAdvertised(
      List<Listener> bound, List<Listener> advertised, List<String> controllers) {
    for (Listener each : advertised) {
      if (each.host().equals("0.0.0.0")) {
        problems.add(
            "advertised.listeners: "
                + each
                + " is not a routable address; use one that clients can reach");
      }
      if (!controllers.contains(each.name())
          && bound.stream().noneMatch(own -> own.name().equals(each.name()))) {
        problems.add(
            "advertised.listeners: " + each.name() + " is not among the names in listeners");
      }
    }
    if (roles.contains(BrokerConfig.Role.BROKER)
        && !advertised.isEmpty()
        && advertised.stream().allMatch(each -> controllers.contains(each.name()))) {
      problems.add("advertised.listeners: must have a listener that is not for controllers");
    }
    for (Listener each : bound) {
      if (advertised.isEmpty()
          && each.host().equals("0.0.0.0")
          && !controllers.contains(each.name())) {
        problems.add(
            "advertised.listeners: must be given, since "
                + each
                + " in listeners is not a routable address");
      }
    }
  }

  private String interBroker(List<Listener> bound, List<String> controllers) {
    Optional<String> named =
        layers.optional("inter.broker.listener.name").map(ListenersParser::upper);
    boolean byProtocol = layers.isSet("security.inter.broker.protocol");
    if (named.isPresent() && byProtocol) {
      problems.add(
          "inter.broker.listener.name: only one of it and security.inter.broker.protocol may be"
              + " given");
    }
    String name = named.orElseGet(() -> layers.text("security.inter.broker.protocol"));
    if (!roles.contains(BrokerConfig.Role.BROKER) || !problems.isEmpty()) {
      return name;
    }
    if (controllers.contains(name)) {
      problems.add(
          "inter.broker.listener.name: "
              + name
              + " is a controller listener, which brokers"
              + " can't use among themselves");
    } else if (bound.stream().noneMatch(each -> each.name().equals(name))) {
      problems.add("inter.broker.listener.name: " + name + " is not among the names in listeners");
    }
    return name;
  }

  private static String upper(String name) {
    return name.trim().toUpperCase(Locale.ROOT);
  }
}
