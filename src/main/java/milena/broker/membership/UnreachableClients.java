package milena.broker.membership;

import akka.actor.Props;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import milena.common.OutageLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downs the clients that have joined the Akka cluster and are unreachable, if this node is the
 * {@link GossipHub}. They are not in the metadata, so the controller doesn't judge them. Akka
 * doesn't gossip with a node that any member reports as unreachable, so a client that can't reach a
 * node is downed too while another waits to join.
 */
public final class UnreachableClients extends HubCheck {
  private static final Logger LOG = LoggerFactory.getLogger(UnreachableClients.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final int FAILED_CHECKS_MAX = 3;
  private static final String CLIENT = "client";

  private final OutageLog outages;

  /** Consecutive failed checks of each member. Unlike a clock, they omit this node's own pauses. */
  private Map<Long, Integer> failedChecks = Map.of();

  /** Each node runs one. */
  public static Props props(GossipHub hub, OutageLog outages) {
    return Props.create(UnreachableClients.class, () -> new UnreachableClients(hub, outages));
  }

  private UnreachableClients(GossipHub hub, OutageLog outages) {
    super(hub, CHECK_INTERVAL);
    this.outages = outages;
  }

  @Override
  boolean check(CurrentClusterState state) {
    List<Member> members =
        StreamSupport.stream(state.getMembers().spliterator(), false)
            .filter(member -> member.status() != MemberStatus.down())
            .toList();
    boolean isJoinPending =
        hub.isNodeJoining()
            || members.stream().anyMatch(member -> member.status() == MemberStatus.joining());
    boolean hasClients = members.stream().anyMatch(member -> member.hasRole(CLIENT));
    if (!hub.isAt(cluster) || !hasClients) {
      failedChecks = Map.of();
      return false;
    }
    List<Member> nodes =
        members.stream()
            .filter(member -> !member.hasRole(CLIENT) && member.status() != MemberStatus.joining())
            .toList();
    Map<Long, Integer> failed = new HashMap<>();
    for (Member member : members) {
      if (member.hasRole(CLIENT)
          && (isUnreachable(member, state) || isJoinPending && misreports(member, nodes))) {
        long uid = member.uniqueAddress().longUid();
        failed.put(uid, failedChecks.getOrDefault(uid, 0) + 1);
        if (failed.get(uid) >= FAILED_CHECKS_MAX) {
          outages.log(
              LOG,
              "Removing the client at {}: it is silent, or can't reach all members",
              ActorAddresses.nameOf(member.address()));
          cluster.down(member.address());
        }
      }
    }
    failedChecks = failed;
    return true;
  }

  private boolean isUnreachable(Member client, CurrentClusterState state) {
    return !isHeard(client) || state.getUnreachable().contains(client);
  }

  private boolean misreports(Member client, List<Member> nodes) {
    var reported = cluster.readView().reachability().allUnreachableFrom(client.uniqueAddress());
    return nodes.stream()
        .anyMatch(node -> isHeard(node) && reported.contains(node.uniqueAddress()));
  }

  private boolean isHeard(Member member) {
    return cluster.failureDetector().isAvailable(member.address());
  }
}
