package milena.metadata;

/**
 * Identifies one incarnation of a node, with its actor system's address.
 *
 * @param id the node's id, which later processes share
 * @param uid Akka's unique id of the actor system
 * @param joined whether it is known to have joined the actor cluster
 */
public record MemberNode(int id, String host, int port, long uid, boolean joined) {

  /** Whether both processes use the same address, which only one can hold at a time. */
  public boolean hasAddressOf(MemberNode other) {
    return host.equals(other.host) && port == other.port;
  }

  public MemberNode asJoined() {
    return new MemberNode(id, host, port, uid, true);
  }
}
