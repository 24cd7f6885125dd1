package milena.broker.raft;

import java.io.IOException;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/**
 * Lets a voter vote before its own log says that it was added, as Raft requires. Ratis rejects vote
 * requests until such a voter hears from a leader, whose election may need this very vote.
 */
final class AddedVoter {
  private AddedVoter() {}

  /** Sends a waiting server a heartbeat that changes neither its term nor its log. */
  static void activateFor(RequestVoteRequestProto request, RaftServer server) throws IOException {
    DivisionInfo info = server.getDivision(RatisMetadataLog.GROUP).getInfo();
    if (info.getLifeCycleState() == LifeCycle.State.STARTING) {
      RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
      RaftPeerId sender = Objects.requireNonNullElse(info.getLeaderId(), candidate);
      server.appendEntries(
          AppendEntriesRequestProto.newBuilder()
              .setServerRequest(EarlyElections.requestBy(sender, server))
              .setLeaderTerm(info.getCurrentTerm())
              .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
              .build());
    }
  }
}
