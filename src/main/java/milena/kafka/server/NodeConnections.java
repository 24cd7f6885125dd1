package milena.kafka.server;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Takes the connections of other nodes, at a listener that they share with Kafka's clients. Called
 * on event loops.
 *
 * <p>A node's connection begins with the bytes of Akka's remoting. Before these, and after its
 * authentication if there is one, the node may send {@link #GREETING} or {@link #DEGRADED_BROKERS}.
 * The response is a frame with a text: {@link #name} or {@link #degradedBrokers}, or else {@link
 * #REJECTED} and the reason.
 */
public interface NodeConnections {
  /** "NODE", which is too large for the length of a request. */
  int GREETING = 0x4E4F4445;

  /** "NDEG". */
  int DEGRADED_BROKERS = 0x4E444547;

  /**
   * "NLOG", which a node sends before its authentication, so that a failure isn't taken for a
   * tool's.
   */
  int LOGIN = 0x4E4C4F47;

  String REJECTED = "refused: ";

  /**
   * Describes the other end of a connection.
   *
   * @param user as whom it has authenticated with SASL; null if it hasn't
   * @param session the TLS session, or null
   * @param address where it has connected from; null if this node has connected
   */
  record Peer(KafkaPrincipal user, SSLSession session, InetAddress address) {}

  /** Why a peer is no node; empty if it is one. */
  Optional<String> rejection(Peer peer);

  /** A peer that says it is a node was not let in. */
  void rejected(InetAddress peer, String why);

  /** This node as {@code id@host:port}. */
  String name();

  /** The ids of the degraded and the demoted brokers, separated by commas. */
  String degradedBrokers();

  /** Adds a handler to a node's channel, which gets all its bytes. */
  void accept(Channel channel, Peer peer);
}
