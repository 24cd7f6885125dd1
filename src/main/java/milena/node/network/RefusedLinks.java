package milena.node.network;

import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.BrokerSettings;
import milena.common.config.QuorumConfig.Address;
import milena.kafka.authentication.SecurityValues;
import org.apache.kafka.common.errors.ApiException;

/**
 * Reports TLS and authentication failures between this node and another. A node that is merely down
 * is reported elsewhere. Only one event loop reports to this class.
 */
final class RefusedLinks {
  /** Remoting retries every second for as long as it needs a connection. */
  private static final long FORGET_S = 30;

  /** For so long, a start explains why this node lacks the ACLs that would admit a broker. */
  private static final long START_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final String KEPT_OUT = "node kept out";
  private static final String COMPARE = "Compare %s of the controller listener on both";
  private static final String LOGIN = COMPARE.formatted("the protocol and the passwords");
  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile("Received fatal alert: (\\w*certificate|unknown_ca)");

  private final Problems problems;
  private final String listener;
  private final Supplier<String> ownRemedy;
  private final long createdNanos = System.nanoTime();

  /** The texts of the current problems, for any thread. */
  private final Map<String, String> texts = new ConcurrentSkipListMap<>();

  /** The timers that clear each problem unless it occurs again. */
  private final Map<String, Future<?>> expiries = new HashMap<>();

  /**
   * @param ownRemedy how the operator makes this node's certificate a node's
   */
  RefusedLinks(Problems problems, String listener, Supplier<String> ownRemedy) {
    this.ownRemedy = ownRemedy;
    this.problems = problems;
    this.listener = listener;
  }

  /** A current problem, preferably one of this node's own connections. */
  Optional<String> latest() {
    return texts.entrySet().stream()
        .min(Comparator.comparing(each -> each.getKey().equals(KEPT_OUT)))
        .map(Map.Entry::getValue);
  }

  /**
   * This node has tried to connect to another.
   *
   * @param failure null if it succeeded
   */
  void dialled(Address address, Throwable failure, ScheduledExecutorService loop) {
    String key = "node link " + address;
    if (failure == null) {
      texts.remove(key);
      problems.end(key, "The connection to the node at " + address + " works again.");
      return;
    }
    String advice = advice(failure.getCause());
    String why = SecurityValues.reason(failure);
    // A node that still lacks the metadata after its start reports that itself.
    if (advice != null && !why.contains(NodePrincipals.NO_METADATA)) {
      Problem problem =
          problem(Problem.Kind.NO_LINK, "can't connect to the node at " + address, why, advice);
      texts.put(key, problem.text());
      problems.report(key, problem);
      endLater(key, loop);
    }
  }

  /**
   * Records that this node rejected a peer. One rejection is not reported, since the peer may have
   * stopped while authenticating. Any host can cause rejections, so all peers share one entry and
   * one log line, and no health check fails. A rejected member counts as down.
   */
  void keptOut(InetAddress peer, String why, ScheduledExecutorService loop) {
    if (why.contains(NodePrincipals.NO_METADATA)
        && System.nanoTime() - createdNanos < START_NANOS) {
      return;
    }
    if (expiries.containsKey(KEPT_OUT)) {
      Problem problem =
          problem(Problem.Kind.CLIENT, "rejects a node at " + peer.getHostAddress(), why, LOGIN);
      texts.put(KEPT_OUT, problem.text());
      problems.update(KEPT_OUT, problem);
    }
    endLater(KEPT_OUT, loop);
  }

  private Problem problem(Problem.Kind kind, String what, String why, String advice) {
    boolean hasRemedy = why.contains("super.users on all nodes");
    return new Problem(
        kind,
        problems.nodeId(),
        "Node %d %s: %s.%s"
            .formatted(
                problems.nodeId(),
                what,
                why.replaceFirst("\\.$", ""),
                hasRemedy ? "" : " " + advice + "."));
  }

  private void endLater(String key, ScheduledExecutorService loop) {
    Runnable end =
        () -> {
          expiries.remove(key);
          texts.remove(key);
          problems.end(key, null);
        };
    Future<?> earlier = expiries.put(key, loop.schedule(end, FORGET_S, TimeUnit.SECONDS));
    if (earlier != null) {
      earlier.cancel(false);
    }
  }

  /** Names the settings to check; null unless TLS or authentication failed. */
  private String advice(Throwable cause) {
    if (cause instanceof ApiException) {
      return LOGIN;
    }
    if (cause instanceof SSLException
        && CERTIFICATE_ALERT.matcher(SecurityValues.reason(cause)).find()) {
      return ("That node rejects this node's certificate. Unless it has expired, add its CA to that node's %s."
              + " If the CA is there, %s")
          .formatted(
              BrokerSettings.ofListener(listener, "ssl.truststore.location"), ownRemedy.get());
    }
    boolean isSilence =
        cause instanceof SslHandshakeTimeoutException || cause instanceof SslClosedEngineException;
    return cause instanceof SSLException && !isSilence
        ? COMPARE.formatted("the protocol, the certificates and the truststores")
        : null;
  }
}
