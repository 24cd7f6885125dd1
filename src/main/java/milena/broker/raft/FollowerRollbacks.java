package milena.broker.raft;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Makes a leader forget the progress of a follower that has lost acknowledged entries, for example
 * because it was restored from a disk snapshot. Ratis keeps returning to the old match index, so it
 * may never find the entry at which the two logs agree.
 */
final class FollowerRollbacks {

  private record Tracked(long term, FollowerInfo progress) {}

  private final Map<RaftPeerId, Tracked> followers = new ConcurrentHashMap<>();

  void track(long term, FollowerInfo progress) {
    followers.put(progress.getId(), new Tracked(term, progress));
  }

  /** Must run before Ratis handles the reply, which then sets the next index. */
  void onReply(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    if (reply.getResult() != AppendResult.INCONSISTENCY) {
      return;
    }
    Tracked follower = followers.get(RaftPeerId.valueOf(request.getServerRequest().getReplyId()));
    if (follower.term() == request.getLeaderTerm()
        && reply.getNextIndex() <= follower.progress().getMatchIndex()) {
      // No other method lowers the match index.
      follower.progress().setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
    }
  }
}
