package milena.broker.raft;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/** Plays a voter that agrees to everything. */
final class PlayedFollower {
  private PlayedFollower() {}

  private static RaftRpcReplyProto.Builder yes(RaftRpcRequestProto request) {
    return RaftRpcReplyProto.newBuilder()
        .setRequestorId(request.getRequestorId())
        .setReplyId(request.getReplyId())
        .setRaftGroupId(request.getRaftGroupId())
        .setCallId(request.getCallId())
        .setSuccess(true);
  }

  static byte[] vote(byte[] bytes) throws IOException {
    RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(bytes);
    return RequestVoteReplyProto.newBuilder()
        .setServerReply(yes(request.getServerRequest()))
        .setTerm(request.getCandidateTerm())
        .build()
        .toByteArray();
  }

  static byte[] take(AppendEntriesRequestProto request) {
    long first = request.hasPreviousLog() ? request.getPreviousLog().getIndex() + 1 : 0;
    long next = first + request.getEntriesCount();
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(yes(request.getServerRequest()))
        .setTerm(request.getLeaderTerm())
        .setNextIndex(next)
        .setMatchIndex(next - 1)
        .setResult(AppendEntriesReplyProto.AppendResult.SUCCESS)
        .build()
        .toByteArray();
  }
}
