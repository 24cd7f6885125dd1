package milena.broker.raft;

import java.io.IOException;
import milena.broker.raft.disk.DiskReserve;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts an election that Ratis abandoned. When a voter can't write its new term to a full disk,
 * Ratis ends the election but leaves the voter a candidate, which never tries again. Not
 * thread-safe.
 */
final class StalledElection {
  private static final Logger LOG = LoggerFactory.getLogger(StalledElection.class);
  private static final long NONE = -1;

  private final RaftServer server;
  private final DiskReserve reserve;
  private long unwrittenTerm = NONE;

  StalledElection(RaftServer server, DiskReserve reserve) {
    this.server = server;
    this.reserve = reserve;
  }

  /**
   * Restarts the election if the voter was a candidate with the same unwritten term at the last
   * call. Called every few seconds; writing the term takes less.
   */
  void check() throws IOException {
    RaftServer.Division division = server.getDivision(RatisMetadataLog.GROUP);
    DivisionInfo info = division.getInfo();
    long term = info.getCurrentTerm();
    long written = division.getRaftStorage().getMetadataFile().getMetadata().getTerm();
    if (!info.isCandidate() || written >= term) {
      unwrittenTerm = NONE;
    } else if (term != unwrittenTerm) {
      unwrittenTerm = term;
    } else {
      unwrittenTerm = NONE;
      LOG.warn(
          "This voter can't write its term to {}, and so can't be elected. Is the disk full?",
          division.getRaftStorage().getStorageDir().getRoot());
      reserve.release();
      becomeFollower(term + 1);
    }
  }

  /** Sends the voter a vote request of a later term, which makes a candidate a follower. */
  private void becomeFollower(long term) throws IOException {
    server.requestVote(
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(EarlyElections.requestBy(server.getId(), server))
            .setCandidateTerm(term)
            .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
            .build());
  }
}
