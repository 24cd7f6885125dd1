package milena.broker.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import milena.broker.raft.disk.DiskReserve;
import milena.broker.raft.disk.ForkedLog;
import milena.broker.raft.disk.ReceivedSnapshot;
import milena.broker.raft.disk.StartupRepair;
import milena.broker.raft.disk.VoteCopy;
import milena.broker.raft.disk.VoterMark;
import milena.common.Outcome;
import milena.log.disk.PrivateDirectory;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.MetadataHistory;
import milena.metadata.VoterLog;
import org.apache.kafka.common.protocol.Errors;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the metadata log of a voter with a Ratis server. */
public final class RatisMetadataLog implements MetadataLog {
  private static final Logger LOG = LoggerFactory.getLogger(RatisMetadataLog.class);

  /** The id of the only Raft group; stored on disk and sent in every message. */
  static final RaftGroupId GROUP =
      RaftGroupId.valueOf(UUID.fromString("6d696c65-6e61-4d65-a461-646174610001"));

  private final RaftServer server;
  private final MetadataStateMachine machine;
  private final LogWorkerWaker waker;
  private final Path directory;
  private final VoterGate gate;
  private final VoterMark mark;
  private final VoterMark.Found found;
  private final VoteCopy votes;
  private final StalledElection stalled;
  private final QuorumChanges voters;
  private final EarlyElections elections;
  private final VoterProgress ownProgress;
  private final Consumer<Throwable> onFailure;
  private final ClientId writer = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private volatile boolean closing;
  private volatile boolean mayQuorumLackEntries;
  private volatile boolean isSoleUncleanCopy;

  /**
   * Opens the log and starts to vote, unless the directory was empty and other voters may have a
   * log ({@link #isShut}). Observers learn about leadership.
   *
   * @param transport sends requests to the other voters
   * @param onFailure called, at most a few times, when this node can't continue
   * @throws IOException when what is on disk can't be read, or belongs to a running node
   */
  public static RatisMetadataLog start(
      RaftSettings settings, RaftRpc.Transport transport, Consumer<Throwable> onFailure)
      throws IOException {
    return new RatisMetadataLog(settings, transport, onFailure);
  }

  private RatisMetadataLog(
      RaftSettings settings, RaftRpc.Transport transport, Consumer<Throwable> onFailure)
      throws IOException {
    directory = settings.raftDirectory();
    ForkedLog.setAside(directory, System.currentTimeMillis());
    PrivateDirectory.create(directory);
    DiskReserve reserve = DiskReserve.prepare(directory);
    Path group = RaftSettings.groupDirectory(settings.metadataDirectory());
    votes = VoteCopy.open(directory, group);
    mark = new VoterMark(group);
    if (votes.isNew() && Files.isDirectory(group)) {
      FileUtils.deleteFully(group); // the remains of a first start that crashed
    }
    gate =
        VoterGate.of(
            directory,
            votes.isNew(),
            settings.voters().size(),
            settings.requestTimeout().dividedBy(2));
    ReceivedSnapshot.restore(group);
    StartupRepair.run(group);
    machine =
        new MetadataStateMachine(
            group,
            failure -> {
              reserve.release();
              onFailure.accept(failure);
            });
    this.onFailure = onFailure;
    ownProgress = new VoterProgress(settings);
    RaftRpc.Transport durable =
        (peer, kind, request) -> {
          forceState(kind);
          return transport.call(peer, kind, request);
        };
    RaftRpc.Transport guarded = gate.guard(ownProgress.guard(new ForcedRounds().guard(durable)));
    ThreadGroup threads = new ThreadGroup("metadata-log-" + settings.nodeId());
    server = VoterServer.start(settings, machine, guarded, threads);
    machine.forceNames();
    ownProgress.watch(server.getDivision(GROUP));
    waker = new LogWorkerWaker(threads, machine.closed());
    stalled = new StalledElection(server, reserve);
    voters = new QuorumChanges(server, settings.voters(), () -> machine.image().membership());
    elections = new EarlyElections(server);
    boolean hasVoted = !votes.isNew() && voters().containsKey(settings.nodeId());
    VoterMark.Found state = hasVoted ? mark.find(lastEntry().getIndex()) : VoterMark.Found.ORIGINAL;
    if (state != VoterMark.Found.ORIGINAL) {
      gate.shutAsRestored();
    }
    found = state;
    updateMark();
  }

  /** Called before another voter hears from this one. */
  private void forceState(RaftRpc.Kind kind) throws IOException {
    if (kind.writesLog()) {
      machine.forceNames(); // the copy of a vote is durable without this
    }
    votes.keep(machine.persistedVote());
    updateMark();
  }

  /** Ratis may call before the constructor has read the old mark. */
  private void updateMark() {
    if (found != null && gate.mayVote()) {
      mark.running(machine.getLastAppliedTermIndex().getIndex());
    }
  }

  /** Whether a voter has ever run on this metadata directory. */
  public static boolean exists(Path metadataDirectory) {
    return Files.exists(metadataDirectory.resolve(RaftSettings.DIRECTORY));
  }

  /** Whether this directory's log must come from other voters. */
  public static boolean mustJoin(Path metadataDirectory) {
    Path log = metadataDirectory.resolve(RaftSettings.DIRECTORY);
    return ForkedLog.isMarked(log) || VoterGate.isJoining(log);
  }

  /** Makes {@link #mustJoin} true until the voter has caught up. */
  public static void markJoining(Path metadataDirectory) throws IOException {
    VoterGate.markJoining(metadataDirectory.resolve(RaftSettings.DIRECTORY));
  }

  static RaftPeerId peerId(int nodeId) {
    return RaftPeerId.valueOf(Integer.toString(nodeId));
  }

  @Override
  public ClusterImage image() {
    return machine.image();
  }

  @Override
  public void observe(Observer observer) {
    machine.observe(observer);
  }

  @Override
  public CompletionStage<Void> append(long term, long firstSequence, List<MetadataEvent> events) {
    ByteString entry = new LogEntry(term, firstSequence, events).encode();
    if (entry.size() > RatisProperties.MAX_ENTRY_BYTES) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "%d events of %d bytes are too large for one commit"
                  .formatted(events.size(), entry.size())));
    }
    return submit(entry).thenAccept(RatisMetadataLog::requireApplied);
  }

  @Override
  public CompletionStage<Boolean> testCommit() {
    // No term is negative, so every node skips this entry, whatever its release.
    return submit(new LogEntry(-1, -1, List.of()).encode())
        .handle((reply, failure) -> failure == null && reply.isSuccess());
  }

  private CompletionStage<RaftClientReply> submit(ByteString entry) {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(writer)
            .setServerId(server.getId())
            .setGroupId(GROUP)
            .setCallId(calls.incrementAndGet())
            .setMessage(Message.valueOf(entry))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    try {
      return server.submitClientRequestAsync(request);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static void requireApplied(RaftClientReply reply) {
    if (!reply.isSuccess()) {
      throw new IllegalStateException("The metadata log rejected a write", reply.getException());
    }
    if (MetadataStateMachine.REJECTED.equals(reply.getMessage().getContent())) {
      throw new StaleWriteException("Another controller has written to the metadata log");
    }
  }

  /** Responds to another voter's request; blocks. */
  byte[] serve(RaftRpc.Kind kind, byte[] request) throws IOException {
    if (closing) {
      throw new IOException("This voter is being closed");
    }
    gate.requireMayRespond(kind, request);
    byte[] response = RaftRpc.serve(server, kind, request);
    forceState(kind);
    return response;
  }

  /** Called every few seconds, one call at a time; may block. */
  void check() {
    if (machine.closed().getCount() == 0 && !closing) {
      onFailure.accept(new ServerClosedException());
      return;
    }
    RatisProperties.endQuickFirstElections(server.getProperties());
    try {
      stalled.check();
      voters.check();
    } catch (IOException | RuntimeException e) {
      LOG.debug("A check of the voters failed, and will be repeated", e);
    }
  }

  /** Whether this voter takes no part in the quorum, because it may lack entries. */
  public boolean isShut() {
    return gate.isShut();
  }

  public boolean mayVote() {
    return gate.mayVote();
  }

  /** Lets a shut voter receive the leader's entries, but not vote. */
  public void learn() {
    gate.learn();
  }

  /**
   * Lets this voter vote, now and in later runs. Call it when this voter has everything that was
   * committed before it began to {@link #learn}, or in a new cluster.
   */
  public void vote() throws IOException {
    gate.vote();
    updateMark();
  }

  /** The other voter of a quorum of two, if this one has all committed entries. */
  public Optional<Integer> partner() {
    try {
      return mayVote() ? voters.partner() : Optional.empty();
    } catch (IOException | IllegalStateException closed) {
      return Optional.empty();
    }
  }

  /** Whether this voter is shut because its log is a copy or was shortened. */
  public boolean awaitsComparison() {
    return found != VoterMark.Found.ORIGINAL && gate.isShut();
  }

  /** Describes this log for the other voters; null if it is closed. */
  public VoterLog describe() {
    try {
      TermIndex last = lastEntry();
      boolean isIncomplete = !gate.mayVote() && found != VoterMark.Found.COPY;
      return new VoterLog(
          last.getTerm(), last.getIndex(), isIncomplete, MetadataHistory.of(image()));
    } catch (IOException | IllegalStateException closed) {
      return null;
    }
  }

  private TermIndex lastEntry() throws IOException {
    TermIndex logged = server.getDivision(GROUP).getRaftLog().getLastEntryTermIndex();
    return logged != null ? logged : machine.getLastAppliedTermIndex();
  }

  /** Lets a restored voter help to elect the newest log, given those of all other voters. */
  public void electNewest(List<VoterLog> others) {
    VoterLog own = describe();
    if (own != null) {
      isSoleUncleanCopy = others.isEmpty() && isUncleanCopy();
      mayQuorumLackEntries = !isSoleUncleanCopy && own.mayAllLackEntries(others);
      gate.elect(own.newest(others));
    }
  }

  /** Whether {@link #electNewest} has found that even the newest log may lack committed entries. */
  public boolean mayQuorumLackEntries() {
    return mayQuorumLackEntries;
  }

  /** Whether the log was copied without a clean shutdown. */
  public boolean isUncleanCopy() {
    return found == VoterMark.Found.UNCLEAN_COPY;
  }

  /**
   * Whether {@link #electNewest} has found this to be the only voter, with a log that was copied
   * without a clean shutdown and shows no loss. It doesn't count for {@link #mayQuorumLackEntries}.
   */
  public boolean isSoleUncleanCopy() {
    return isSoleUncleanCopy;
  }

  /** Makes the next run set this log aside, and start with an empty one. */
  public void markForked() throws IOException {
    ForkedLog.mark(directory);
  }

  /** Starts the first election of a new cluster; may block. */
  public void standFirst() {
    elections.standFirst();
  }

  /** Whether this voter has neither log entries nor an image. */
  public boolean isEmpty() {
    try {
      RaftServer.Division division = server.getDivision(GROUP);
      return division.getRaftLog().getLastEntryTermIndex() == null
          && machine.image().lastSequence() == 0;
    } catch (IOException | IllegalStateException closed) {
      return false;
    }
  }

  @Override
  public QuorumState quorum() {
    try {
      RaftServer.Division division = server.getDivision(GROUP);
      DivisionInfo info = division.getInfo();
      List<QuorumState.Progress> progress = new ArrayList<>();
      TermIndex last = division.getRaftLog().getLastEntryTermIndex();
      long committed = division.getRaftLog().getLastCommittedIndex();
      progress.add(
          new QuorumState.Progress(
              idOf(server.getId()), last == null ? -1 : last.getIndex(), 0, 0));
      List<ServerRpcProto> followers =
          info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
      long[] matched = info.getFollowerMatchIndices();
      for (int i = 0; matched != null && i < Math.min(matched.length, followers.size()); i++) {
        ServerRpcProto follower = followers.get(i);
        progress.add(
            new QuorumState.Progress(
                Integer.parseInt(follower.getId().getId().toStringUtf8()),
                matched[i],
                matched[i] < 0 ? -1 : follower.getLastRpcElapsedTimeMs(),
                -1));
      }
      RaftPeerId leader = info.getLeaderId(); // an election may clear it between two reads
      return new QuorumState(
          leader == null || ownProgress.mustYield() ? -1 : idOf(leader),
          info.getCurrentTerm(),
          committed,
          progress,
          List.of());
    } catch (IOException | IllegalStateException closed) {
      return QuorumState.UNKNOWN;
    }
  }

  @Override
  public Map<Integer, String> voters() {
    try {
      return voters.addresses();
    } catch (IOException | IllegalStateException closed) {
      return Map.of();
    }
  }

  @Override
  public long stalledMs() {
    return ownProgress.stalledMs();
  }

  @Override
  public int votedFor() {
    try {
      RaftStorageMetadata vote = machine.persistedVote();
      boolean isPresent = vote.getTerm() == server.getDivision(GROUP).getInfo().getCurrentTerm();
      return isPresent && !vote.getVotedFor().toString().isEmpty() ? idOf(vote.getVotedFor()) : -1;
    } catch (IOException | IllegalStateException closed) {
      return -1;
    }
  }

  @Override
  public long entryOf(long sequence) {
    return machine.entryOf(sequence);
  }

  static int idOf(RaftPeerId peer) {
    return Integer.parseInt(peer.toString());
  }

  @Override
  public CompletionStage<Outcome> changeVoter(int nodeId, boolean votes) {
    try {
      return votes ? voters.add(nodeId) : voters.remove(nodeId);
    } catch (IOException | IllegalStateException closed) {
      return CompletableFuture.completedFuture(Outcome.of(Errors.NOT_CONTROLLER));
    }
  }

  @Override
  public void handOver(IntPredicate successors) {
    elections.handOver(successors);
  }

  @Override
  public void challenge(int deadLeader, int round) {
    elections.challenge(deadLeader, round);
  }

  @Override
  public void abandon() {
    machine.stopSnapshots();
    closeServer();
  }

  @Override
  public void close() {
    closeServer();
    updateMark();
    mark.stopped();
  }

  private void closeServer() {
    closing = true;
    waker.watchClose();
    try {
      server.close();
    } catch (IOException e) {
      LOG.warn("The metadata log did not close cleanly", e);
    }
  }
}
