package milena.streams;

import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import milena.broker.membership.ActorAddresses;
import milena.broker.membership.ControllerNames;
import milena.broker.membership.DialingMailbox;
import milena.broker.membership.NodeGreeting;
import milena.common.config.QuorumConfig.Address;
import milena.common.threads.Threads;
import milena.streams.link.BrokerLink;
import milena.streams.link.ClientGuardian;
import milena.streams.link.CurrentLink;
import milena.streams.link.JoinPortCheck;
import milena.streams.link.MemberTls;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the brokers' actor cluster with the role {@code client}, so that this application's streams
 * can talk to the brokers' actors. A client hosts no data and doesn't vote.
 *
 * <pre>{@code
 * try (MilenaClient client = MilenaClient.join("10.0.0.1:9093,10.0.0.2:9093,10.0.0.3:9093")) {
 *   Consumer.plainSource(ConsumerSettings.create(client.brokers(), ...), ...).run(system);
 * }
 * }</pre>
 *
 * The client has an actor system of its own; streams can run in any other one. If the brokers
 * remove the client from the cluster because they could not reach it, it rejoins automatically and
 * its streams continue.
 *
 * @deprecated Use {@link Brokers#connect}, which is as fast and is subject to ACLs and quotas.
 */
@Deprecated(since = "0.6")
public final class MilenaClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MilenaClient.class);
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(10);

  private final List<Address> doors;
  private final ControllerNames names;
  private final Config config;

  /** Null for plain connections. */
  private final SSLEngineProviderSetup tls;

  private final Brokers brokers = new Brokers(new CurrentLink(this::link, this::isClosed));
  private ActorSystem<ClientGuardian.Command> system;
  private CompletableFuture<BrokerLink> link;
  private boolean isClosed;

  private MilenaClient(
      List<Address> doors, ControllerNames names, Config config, SSLEngineProviderSetup tls) {
    this.doors = doors;
    this.names = names;
    this.config = config;
    this.tls = tls;
  }

  /**
   * Joins through any of these members and waits until it is done. The client's address is
   * 127.0.0.1 if the members are there, otherwise this machine's host name.
   *
   * @param members {@code host:port} of some controllers, separated by commas, as in {@code
   *     controller.quorum.voters}
   * @throws IllegalStateException when joining fails
   */
  public static MilenaClient join(String members) {
    return builder().members(members).join();
  }

  /** Begins the settings of a client. */
  public static Builder builder() {
    return new Builder();
  }

  /** The brokers of the cluster. */
  public Brokers brokers() {
    return brokers;
  }

  private synchronized boolean isClosed() {
    return isClosed;
  }

  private synchronized Optional<BrokerLink> link() {
    return Optional.ofNullable(link.getNow(null));
  }

  private synchronized CompletableFuture<BrokerLink> begin() {
    CompletableFuture<BrokerLink> joined = new CompletableFuture<>();
    link = joined;
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(config).withClassloader(MilenaClient.class.getClassLoader()),
            names);
    names.refresh();
    system =
        ActorSystem.create(
            ClientGuardian.create(doors, joined),
            ActorAddresses.SYSTEM,
            tls == null ? setup : setup.withSetup(tls));
    system.getWhenTerminated().thenRun(this::beginAgain);
    return joined;
  }

  private void beginAgain() {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      link = new CompletableFuture<>();
    }
    LOG.warn("This client was removed from its cluster; joining again");
    Threads.start("milena-client-join", this::beginUnlessClosed);
  }

  private synchronized void beginUnlessClosed() {
    if (!isClosed) {
      begin();
    }
  }

  /** Leaves the cluster. Running streams lose their brokers and fail. */
  @Override
  public void close() {
    brokers.sources().close();
    ActorSystem<ClientGuardian.Command> last;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      last = system;
    }
    if (last == null) {
      // The actor system could not start, for instance on an overloaded machine.
      return;
    }
    try {
      CoordinatedShutdown.get(Adapter.toClassic(last))
          .runAll(CoordinatedShutdown.actorSystemTerminateReason())
          .toCompletableFuture()
          .get(LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      LOG.info("This client could not announce that it leaves; the brokers will detect it");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      last.terminate();
    }
  }

  /** Options for joining. */
  public static final class Builder {
    private String members = "";
    private String host;
    private int port;
    private Duration timeout = Duration.ofSeconds(30);
    private Map<String, String> tls = Map.of();

    private Builder() {}

    /** Sets {@code host:port} of some controllers, separated by commas. */
    public Builder members(String addresses) {
      this.members = addresses;
      return this;
    }

    /**
     * Sets the host name under which the brokers reach this application; by default 127.0.0.1 or
     * this machine's name.
     */
    public Builder host(String name) {
      this.host = name;
      return this;
    }

    /** Sets the port to which the brokers connect; 0, the default, for any free port. */
    public Builder port(int number) {
      this.port = number;
      return this;
    }

    /**
     * Encrypts the connections, which is needed if the controllers' listener uses TLS. The nodes
     * accept this application if their {@code super.users} names the subject of its certificate.
     *
     * @param settings Kafka's {@code ssl.*} settings of this application's certificate and the
     *     trusted ones. Nodes that are no controllers are known by {@code super.users}, as among
     *     nodes.
     */
    public Builder tls(Map<String, String> settings) {
      this.tls = Map.copyOf(settings);
      return this;
    }

    /** Sets the timeout for joining. */
    public Builder timeout(Duration timeout) {
      this.timeout = timeout;
      return this;
    }

    /**
     * Joins and waits until it is done.
     *
     * @throws IllegalStateException when joining fails or takes too long
     * @throws KafkaException when the certificates can't be used
     */
    public MilenaClient join() {
      StreamLibraries.require();
      List<Address> doors = new ArrayList<>();
      boolean isHere = true;
      for (String each : members.split(",")) {
        Address door =
            Address.parse(each.replaceAll("\\s", ""))
                .orElseThrow(
                    () ->
                        new IllegalArgumentException(
                            "A member's address must be host:port, not " + each));
        isHere &= door.host().equals("127.0.0.1") || door.host().equalsIgnoreCase("localhost");
        doors.add(door);
      }
      SSLEngineProviderSetup engines =
          tls.isEmpty() ? null : MemberTls.setup(tls, doors.stream().map(Address::host).toList());
      ControllerNames names =
          new ControllerNames(doors, tls.isEmpty() ? NodeGreeting.PLAIN : MemberTls.lookup(tls));
      MilenaClient client = new MilenaClient(doors, names, config(isHere), engines);
      CompletableFuture<BrokerLink> joined = client.begin();
      failAtWrongPorts(doors, joined);
      try {
        joined.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return client;
      } catch (ExecutionException e) {
        client.close();
        throw new IllegalStateException(e.getCause().getMessage(), e);
      } catch (TimeoutException e) {
        client.close();
        throw new IllegalStateException("Could not join the cluster through any of " + members, e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        client.close();
        throw new IllegalStateException("Interrupted while joining", e);
      }
    }

    /** Fails early at ports that can't be joined like this. */
    private void failAtWrongPorts(List<Address> doors, CompletableFuture<BrokerLink> joined) {
      Runnable probe =
          () ->
              doors.stream()
                  .filter(door -> !joined.isDone())
                  .flatMap(door -> JoinPortCheck.problem(door, !tls.isEmpty()).stream())
                  .findFirst()
                  .map(IllegalStateException::new)
                  .ifPresent(joined::completeExceptionally);
      Threads.start("milena-client-ports", probe);
    }

    private static String machineName() {
      try {
        return InetAddress.getLocalHost().getHostName();
      } catch (UnknownHostException e) {
        throw new IllegalStateException("This machine's name can't be resolved: set host(...)", e);
      }
    }

    private Config config(boolean isHere) {
      String own = host == null ? null : host.replaceAll("[\\[\\]]", "");
      if (own == null) {
        own = isHere ? "127.0.0.1" : machineName();
      }
      ClassLoader loader = MilenaClient.class.getClassLoader();
      return ConfigFactory.parseMap(
              Map.of(
                  "akka.remote.artery.canonical.hostname",
                  ActorAddresses.encode(own),
                  "akka.remote.artery.bind.hostname",
                  own,
                  "akka.remote.artery.canonical.port",
                  port,
                  "akka.remote.artery.transport",
                  tls.isEmpty() ? "tcp" : "tls-tcp",
                  // A client can't find the controller's node, which distributes the nodes' gossip.
                  "akka.cluster.gossip-interval",
                  "3s",
                  "akka.cluster.roles",
                  List.of(ClientGuardian.ROLE)),
              "this client's place")
          .withFallback(ConfigFactory.parseMap(DialingMailbox.settings(DialingMailbox.class)))
          .withFallback(
              ConfigFactory.parseResources(loader, "milena-defaults.conf")
                  .getConfig("milena")
                  .withOnlyPath("akka"))
          .withFallback(ConfigFactory.defaultReference(loader))
          .resolve();
    }
  }
}
