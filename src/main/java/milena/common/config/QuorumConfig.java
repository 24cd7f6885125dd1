package milena.common.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Holds the settings of the metadata quorum.
 *
 * @param voters by ascending id; empty if only {@code bootstrap} is given
 * @param bootstrap addresses at which a controller can be found
 * @param autoJoin whether a controller that is no voter asks to become one
 */
public record QuorumConfig(
    List<Voter> voters,
    List<Address> bootstrap,
    boolean autoJoin,
    int electionTimeoutMs,
    int requestTimeoutMs) {

  private static final Pattern ADDRESS = Pattern.compile("\\[?([^\\[\\]@]+?)\\]?:(\\d{1,5})");
  private static final Pattern VOTER = Pattern.compile("(\\d{1,9})@(.+)");

  public QuorumConfig {
    voters = List.copyOf(voters);
    bootstrap = List.copyOf(bootstrap);
  }

  /** A voting controller and its address. */
  public record Voter(int id, Address address) {
    /** Reads {@code id@host:port}; empty if the text is none. */
    public static Optional<Voter> parse(String text) {
      Matcher matcher = VOTER.matcher(text);
      return matcher.matches()
          ? Address.parse(matcher.group(2))
              .map(at -> new Voter(Integer.parseInt(matcher.group(1)), at))
          : Optional.empty();
    }
  }

  public record Address(String host, int port) {
    /** Reads {@code host:port}; empty if the text is none. */
    public static Optional<Address> parse(String text) {
      Matcher matcher = ADDRESS.matcher(text);
      if (!matcher.matches() || Integer.parseInt(matcher.group(2)) > 65535) {
        return Optional.empty();
      }
      return Optional.of(new Address(matcher.group(1), Integer.parseInt(matcher.group(2))));
    }

    @Override
    public String toString() {
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
  }

  static QuorumConfig parse(
      ConfigLayers layers, int nodeId, Set<BrokerConfig.Role> roles, List<String> problems) {
    TreeMap<Integer, Voter> voters = new TreeMap<>();
    for (String text : layers.list("controller.quorum.voters")) {
      Optional<Voter> voter = Voter.parse(text.trim());
      if (voter.isEmpty()) {
        problems.add("controller.quorum.voters: '" + text + "' is not id@host:port");
      } else if (voters.put(voter.get().id(), voter.get()) != null) {
        problems.add("controller.quorum.voters: " + voter.get().id() + " is listed twice");
      }
    }
    List<Address> bootstrap = new ArrayList<>();
    for (String text : layers.list("controller.quorum.bootstrap.servers")) {
      Address.parse(text.trim())
          .ifPresentOrElse(
              bootstrap::add,
              () ->
                  problems.add(
                      "controller.quorum.bootstrap.servers: '" + text + "' is not host:port"));
    }
    check(layers, nodeId, roles, voters, problems);
    return new QuorumConfig(
        List.copyOf(voters.values()),
        bootstrap,
        layers.flag("controller.quorum.auto.join.enable"),
        layers.integer("controller.quorum.election.timeout.ms"),
        layers.integer("controller.quorum.request.timeout.ms"));
  }

  private static void check(
      ConfigLayers layers,
      int nodeId,
      Set<BrokerConfig.Role> roles,
      TreeMap<Integer, Voter> voters,
      List<String> problems) {
    if (layers.list("controller.quorum.voters").isEmpty()) {
      if (layers.list("controller.quorum.bootstrap.servers").isEmpty()) {
        problems.add(
            "controller.quorum.voters: this or controller.quorum.bootstrap.servers must name"
                + " the controllers");
      }
    } else if (roles.contains(BrokerConfig.Role.CONTROLLER) && !voters.containsKey(nodeId)) {
      problems.add(
          "controller.quorum.voters: a controller must be among the voters, but node.id "
              + nodeId
              + " is not in "
              + layers.text("controller.quorum.voters"));
    } else if (!roles.contains(BrokerConfig.Role.CONTROLLER) && voters.containsKey(nodeId)) {
      problems.add(
          "controller.quorum.voters: node.id "
              + nodeId
              + " is a voter, but process.roles does"
              + " not make it a controller");
    }
  }
}
