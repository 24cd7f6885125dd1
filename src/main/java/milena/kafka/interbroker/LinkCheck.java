package milena.kafka.interbroker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import javax.security.sasl.SaslException;
import milena.broker.controller.Stalls;
import milena.common.Problem;
import milena.common.Problems;
import milena.kafka.authentication.SecurityValues;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Reports live brokers to which this broker can't connect. The check opens a test connection after
 * another connection has failed, and once to each new broker that requires SASL or TLS, so that
 * wrong credentials show before the first topic exists. It also keeps testing a broker that was
 * degraded for its link with this one: without leaders, nothing else would show whether it has
 * recovered. Not thread-safe.
 */
public final class LinkCheck {
  /** A user that was just added may not be known to the other broker yet. */
  private static final int REJECTIONS = 2;

  /** Other failures must persist: a broker that starts or dies refuses connections, too. */
  private static final int FAILURES = 10;

  /**
   * Between attempts once it is reported: failed authentications slow down all from the same
   * address.
   */
  private static final int PAUSE_CHECKS = 4;

  /** A test connection includes the authentication. */
  private static final long CONNECT_MS = 1_000;

  static final short METADATA_VERSION = 12;

  private final BrokerConnections connections;
  private final String listener;
  private final Problems problems;
  private final Stalls stalls;
  private final Map<Integer, Link> links = new HashMap<>();

  /** The way to one run of a broker. */
  private static final class Link {
    private final long epoch;
    private boolean isDoubted;
    private boolean isReported;
    private int failures;
    private int pauseChecks;

    /** Completes with the failure, or with null; null while there is no attempt. */
    private CompletableFuture<Throwable> attempt;

    /** Null unless the broker is degraded for this link. */
    private Stalls.Wait connecting;

    Link(long epoch, boolean isDoubted) {
      this.epoch = epoch;
      this.isDoubted = isDoubted;
    }
  }

  /**
   * @param listener the name of the inter-broker listener
   */
  public LinkCheck(
      BrokerConnections connections, String listener, Problems problems, Stalls stalls) {
    this.stalls = stalls;
    this.connections = connections;
    this.listener = listener;
    this.problems = problems;
  }

  /** Called every second; never blocks. */
  public void check(ClusterImage image) {
    Set<Endpoint> pending = connections.takePending();
    for (int id : List.copyOf(links.keySet())) {
      BrokerImage broker = image.brokers().get(id);
      if (broker == null || !isUp(broker) || broker.epoch() != links.get(id).epoch) {
        watch(links.remove(id), id, false);
        problems.end(key(id), null);
      }
    }
    for (BrokerImage broker : image.brokers().values()) {
      Endpoint at = broker.listeners().get(listener);
      if (broker.id() != problems.nodeId() && isUp(broker) && at != null) {
        boolean isSecure = !at.securityProtocol().equals(SecurityProtocol.PLAINTEXT.name);
        Link link = links.computeIfAbsent(broker.id(), id -> new Link(broker.epoch(), isSecure));
        watch(
            link,
            broker.id(),
            Degradation.of(image, broker.id(), null).peers().contains(problems.nodeId()));
        link.isDoubted |= pending.contains(at) || link.connecting != null;
        advance(link, broker.id(), at);
      }
    }
  }

  private void watch(Link link, int id, boolean isAccused) {
    if (isAccused && link.connecting == null) {
      link.connecting = stalls.forPeer(id);
    } else if (!isAccused && link.connecting != null) {
      link.connecting.close();
      link.connecting = null;
    }
  }

  private boolean isUp(BrokerImage broker) {
    return broker.active() && !problems.isDown(broker.id());
  }

  private void advance(Link link, int id, Endpoint at) {
    if (link.attempt != null && link.attempt.isDone()) {
      judge(link, id, at, link.attempt.join());
      link.attempt = null;
    }
    if (link.attempt == null && link.isDoubted && --link.pauseChecks <= 0) {
      link.isDoubted = false;
      link.pauseChecks = link.isReported ? PAUSE_CHECKS : 0;
      Optional<Stalls.Wait> timed = Optional.ofNullable(link.connecting);
      timed.ifPresent(wait -> wait.begin(CONNECT_MS));
      BrokerConnection connection = connections.connect(at);
      link.attempt =
          connection
              .send(new MetadataRequestData().setTopics(List.of()), METADATA_VERSION)
              .thenRun(() -> timed.ifPresent(Stalls.Wait::end))
              .handle((response, failure) -> Errors.maybeUnwrapException(failure))
              .toCompletableFuture();
      link.attempt.thenRun(connection::close);
    }
  }

  private void judge(Link link, int id, Endpoint at, Throwable failure) {
    if (failure == null) {
      link.failures = 0;
      link.isReported = false;
      problems.end(
          key(id), "Broker %d can connect to broker %d again.".formatted(problems.nodeId(), id));
      return;
    }
    link.isDoubted = true;
    boolean isLogin =
        failure instanceof AuthenticationException || failure instanceof SaslException;
    boolean isTls = failure instanceof SSLException;
    if (++link.failures >= (isLogin || isTls ? REJECTIONS : FAILURES) && !link.isReported) {
      link.isReported = true;
      String advice =
          isLogin
              ? "Check the brokers' user and password for the listener %s (sasl.jaas.config) on both."
              : isTls
                  ? "Check that the certificate of each for the listener %s names its advertised host, is valid, and is trusted by the other."
                  : "Check the advertised address and the security protocol of the listener %s on both, and the firewall.";
      String text =
          "Broker %d can't %s broker %d at %s:%d, and replicates nothing from it: %s. "
              .formatted(
                  problems.nodeId(),
                  isLogin ? "authenticate to" : "connect to",
                  id,
                  at.host(),
                  at.port(),
                  SecurityValues.reason(failure).replaceFirst("\\.$", ""));
      problems.report(
          key(id), new Problem(Problem.Kind.NO_LINK, id, text + advice.formatted(listener)));
    }
  }

  private static String key(int broker) {
    return "link " + broker;
  }
}
