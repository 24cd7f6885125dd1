package milena.broker.raft;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.List;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.format.ImageCodec;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Plays another voter towards voter 1. A log is given as the terms of its entries, and entry i
 * holds event i + 1.
 */
record PlayedLeader(int id, long term, List<Long> log) {
  private MetadataEvent event(int index) {
    return new ProducerIdsAllocated(1000L * (index + 1) + log.get(index));
  }

  /** The image after the first entries. */
  ClusterImage image(int count) {
    ClusterImage image = ClusterImage.EMPTY;
    for (int index = 0; index < count; index++) {
      image = image.apply(event(index));
    }
    return image;
  }

  private RaftRpcRequestProto.Builder head() {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(Integer.toString(id)))
        .setReplyId(ByteString.copyFromUtf8("1"))
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(RatisMetadataLog.GROUP.toByteString()));
  }

  private TermIndexProto.Builder entry(int index) {
    return TermIndexProto.newBuilder().setTerm(log.get(index)).setIndex(index);
  }

  boolean getsVoteOf(RatisMetadataLog voter) throws IOException {
    var request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(head())
            .setCandidateTerm(term)
            .setCandidateLastEntry(entry(log.size() - 1));
    byte[] reply = voter.serve(RaftRpc.Kind.REQUEST_VOTE, request.build().toByteArray());
    return RequestVoteReplyProto.parseFrom(reply).getServerReply().getSuccess();
  }

  /** Sends the entries from an index on, and requires that the voter has those before it. */
  void append(RatisMetadataLog voter, int from, int committed) throws IOException {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(head())
            .setLeaderTerm(term)
            .setLeaderCommit(committed - 1);
    if (from > 0) {
      request.setPreviousLog(entry(from - 1));
    }
    for (int index = from; index < log.size(); index++) {
      ByteString data = new LogEntry(log.get(index), index + 1, List.of(event(index))).encode();
      request.addEntries(
          LogEntryProto.newBuilder()
              .setTerm(log.get(index))
              .setIndex(index)
              .setStateMachineLogEntry(
                  StateMachineLogEntryProto.newBuilder()
                      .setLogData(data)
                      .setClientId(ByteString.copyFromUtf8("sixteen letters."))
                      .setCallId(1000 * log.get(index) + index)));
    }
    byte[] reply = voter.serve(RaftRpc.Kind.APPEND_ENTRIES, request.build().toByteArray());
    assertEquals(
        "the answer to entries from " + from,
        AppendEntriesReplyProto.AppendResult.SUCCESS,
        AppendEntriesReplyProto.parseFrom(reply).getResult());
  }

  /** Sends a snapshot of the whole log. */
  void install(RatisMetadataLog voter) throws Exception {
    byte[] image = ImageCodec.encode(image(log.size()));
    int last = log.size() - 1;
    var file =
        FileChunkProto.newBuilder()
            .setFilename("sm/snapshot.%d_%d".formatted(log.get(last), last))
            .setTotalSize(image.length)
            .setFileDigest(ByteString.copyFrom(MessageDigest.getInstance("MD5").digest(image)))
            .setData(ByteString.copyFrom(image))
            .setDone(true);
    var request =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(head())
            .setLeaderTerm(term)
            .setSnapshotChunk(
                InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                    .setRequestId("request-" + last)
                    .setTermIndex(entry(last))
                    .addFileChunks(file)
                    .setTotalSize(image.length)
                    .setDone(true));
    byte[] reply = voter.serve(RaftRpc.Kind.INSTALL_SNAPSHOT, request.build().toByteArray());
    assertEquals(
        InstallSnapshotResult.SUCCESS, InstallSnapshotReplyProto.parseFrom(reply).getResult());
  }
}
