package milena.broker.raft;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.common.Outcome;
import milena.common.config.QuorumConfig.Address;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SetConfigurationRequest.Arguments;
import org.apache.ratis.protocol.SetConfigurationRequest.Mode;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes which controllers vote. Ratis keeps the voters in its log and ignores the settings, so
 * the leader adds running controllers that are listed in {@code controller.quorum.voters}, one at a
 * time. Each first gets the whole log. Voters are removed only on request: a mistake in one file
 * must not cost a majority.
 */
final class QuorumChanges {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumChanges.class);

  private final RaftServer server;
  private final List<Integer> listed;
  private final Supplier<MembershipImage> running;
  private final ClientId caller = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private volatile CompletableFuture<Void> adding = CompletableFuture.completedFuture(null);
  private volatile int lastCandidate = -1;

  /**
   * @param listed the voters in the settings
   */
  QuorumChanges(RaftServer server, List<Integer> listed, Supplier<MembershipImage> running) {
    this.server = server;
    this.listed = listed;
    this.running = running;
  }

  /**
   * Adds a listed controller if this one leads. The candidates take turns, so that one that can't
   * catch up doesn't block the others. Called every few seconds.
   */
  void check() throws IOException {
    if (!adding.isDone() || !server.getDivision(RatisMetadataLog.GROUP).getInfo().isLeaderReady()) {
      return;
    }
    List<RaftPeer> voters = voters();
    List<Integer> candidates =
        listed.stream()
            .filter(id -> !voters.contains(peer(id)) && running.get().nodes().containsKey(id))
            .toList();
    if (!candidates.isEmpty() && !isPartnerStarting()) {
      int next = candidates.get((candidates.indexOf(lastCandidate) + 1) % candidates.size());
      lastCandidate = next;
      adding = add(next).thenAccept(outcome -> logFailure(next, outcome)).toCompletableFuture();
    }
  }

  private static void logFailure(int candidate, Outcome outcome) {
    if (!outcome.ok()) {
      LOG.warn(
          "Can't add controller {} to the quorum, will retry. See its log. {}",
          candidate,
          outcome.message());
    }
  }

  private List<RaftPeer> voters() throws IOException {
    return List.copyOf(server.getDivision(RatisMetadataLog.GROUP).getRaftConf().getCurrentPeers());
  }

  /** The other voter of exactly two, who include those that are being removed. */
  Optional<Integer> partner() throws IOException {
    RaftConfiguration quorum = server.getDivision(RatisMetadataLog.GROUP).getRaftConf();
    Set<RaftPeer> all = new HashSet<>(quorum.getCurrentPeers());
    all.addAll(quorum.getPreviousPeers());
    return all.size() == 2 && all.removeIf(each -> each.getId().equals(server.getId()))
        ? Optional.of(RatisMetadataLog.idOf(all.iterator().next().getId()))
        : Optional.empty();
  }

  /** Adding a third voter needs the second one's vote, which it may not have the right to yet. */
  private boolean isPartnerStarting() throws IOException {
    return partner().map(running.get().nodes()::get).filter(run -> !run.joined()).isPresent();
  }

  /** See {@link MetadataLog#voters}. */
  Map<Integer, String> addresses() throws IOException {
    Map<Integer, String> addresses = new TreeMap<>();
    for (RaftPeer voter : voters()) {
      addresses.put(RatisMetadataLog.idOf(voter.getId()), Objects.toString(voter.getAddress(), ""));
    }
    return addresses;
  }

  /**
   * Lets a running controller vote, once it has the whole log. The voters are stored with their
   * addresses, so that they find each other after a restart, whatever their settings list.
   */
  CompletionStage<Outcome> add(int nodeId) throws IOException {
    List<RaftPeer> voters = voters();
    if (voters.contains(peer(nodeId))) {
      return rejected(Errors.DUPLICATE_VOTER, "Controller " + nodeId + " is already a voter.");
    }
    if (isPartnerStarting()) {
      return rejected(Errors.REQUEST_TIMED_OUT, "The second voter is still starting.");
    }
    return change(
        voters,
        Stream.concat(voters.stream(), Stream.of(peer(nodeId))).map(this::withAddress).toList(),
        "Controller " + nodeId + " was added to the quorum");
  }

  /** Removes a controller that is gone for good. */
  CompletionStage<Outcome> remove(int nodeId) throws IOException {
    RaftPeer removed = peer(nodeId);
    List<RaftPeer> voters = voters();
    if (!voters.contains(removed)) {
      return rejected(Errors.VOTER_NOT_FOUND, "Controller " + nodeId + " is not a voter.");
    }
    return change(
        voters,
        voters.stream().filter(each -> !each.equals(removed)).toList(),
        "Controller " + nodeId + " was removed from the quorum");
  }

  private RaftPeer withAddress(RaftPeer voter) {
    MemberNode run = running.get().nodes().get(RatisMetadataLog.idOf(voter.getId()));
    return run == null
        ? voter
        : RaftPeer.newBuilder(voter)
            .setAddress(new Address(run.host(), run.port()).toString())
            .build();
  }

  private static RaftPeer peer(int nodeId) {
    return VoterServer.peers(List.of(nodeId)).get(0);
  }

  private static CompletionStage<Outcome> rejected(Errors error, String why) {
    return CompletableFuture.completedFuture(Outcome.of(error, why));
  }

  private CompletionStage<Outcome> change(List<RaftPeer> from, List<RaftPeer> to, String done)
      throws IOException {
    Arguments change =
        Arguments.newBuilder()
            .setServersInCurrentConf(from)
            .setServersInNewConf(to)
            .setMode(Mode.COMPARE_AND_SET)
            .build();
    return server
        .setConfigurationAsync(
            new SetConfigurationRequest(
                caller, server.getId(), RatisMetadataLog.GROUP, calls.incrementAndGet(), change))
        .handle((reply, failure) -> report(reply, failure, done));
  }

  private static Outcome report(RaftClientReply reply, Throwable failure, String done) {
    if (reply != null && reply.isSuccess()) {
      LOG.info(done);
      return Outcome.SUCCESS;
    }
    Throwable why = reply == null ? failure : reply.getException();
    return Outcome.of(
        Errors.REQUEST_TIMED_OUT, "The voters were not changed in time: " + why.getMessage());
  }
}
