package milena.broker.raft;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Makes Ratis talk to other voters through our {@link Transport}. Ratis finds this class by name
 * and the transport in its parameters.
 */
public final class RaftRpc implements RpcType {
  private static final String TRANSPORT = "milena.raft.transport";

  /** The kinds of requests; the names are part of the protocol. */
  public enum Kind {
    APPEND_ENTRIES,
    REQUEST_VOTE,
    INSTALL_SNAPSHOT,
    START_LEADER_ELECTION;

    /** Whether the request may write to the log; such requests must not run concurrently. */
    boolean writesLog() {
      return this == APPEND_ENTRIES || this == INSTALL_SNAPSHOT;
    }
  }

  /** Sends a request to another voter and returns its reply; blocks the calling Ratis thread. */
  public interface Transport {
    byte[] call(String peer, Kind kind, byte[] request) throws IOException;

    /** The transport of a single voter, which has no others to talk to. */
    Transport NOBODY =
        (peer, kind, request) -> {
          throw new IOException("There is no connection to voter " + peer);
        };
  }

  static Parameters parameters(Transport transport) {
    Parameters parameters = new Parameters();
    parameters.put(TRANSPORT, transport, Transport.class);
    return parameters;
  }

  @Override
  public String name() {
    return RaftRpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(
        this, parameters.getNonNull(TRANSPORT, Transport.class), new FollowerRollbacks());
  }

  private record Factory(RpcType type, Transport transport, FollowerRollbacks rollbacks)
      implements ServerFactory {
    @Override
    public RpcType getRpcType() {
      return type;
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      return new Caller(type, transport, rollbacks);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
      rollbacks.track(server.getInfo().getCurrentTerm(), follower);
      return ServerFactory.super.newLogAppender(server, leader, follower);
    }
  }

  private record Caller(RpcType type, Transport transport, FollowerRollbacks rollbacks)
      implements RaftServerRpc {
    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
        throws IOException {
      AppendEntriesReplyProto reply =
          AppendEntriesReplyProto.parseFrom(
              call(request.getServerRequest(), Kind.APPEND_ENTRIES, request.toByteArray()));
      rollbacks.onReply(request, reply);
      return reply;
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
      RequestVoteReplyProto reply =
          RequestVoteReplyProto.parseFrom(
              call(request.getServerRequest(), Kind.REQUEST_VOTE, request.toByteArray()));
      if (reply.getShouldShutdown()) {
        // Ratis would close this voter for good, but the leader may add it soon.
        throw new IOException("This node is not among the voters");
      }
      return reply;
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
        throws IOException {
      return InstallSnapshotReplyProto.parseFrom(
          call(request.getServerRequest(), Kind.INSTALL_SNAPSHOT, request.toByteArray()));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(
        StartLeaderElectionRequestProto request) throws IOException {
      return StartLeaderElectionReplyProto.parseFrom(
          call(request.getServerRequest(), Kind.START_LEADER_ELECTION, request.toByteArray()));
    }

    private byte[] call(RaftRpcRequestProto head, Kind kind, byte[] request) throws IOException {
      return transport.call(head.getReplyId().toStringUtf8(), kind, request);
    }

    @Override
    public RpcType getRpcType() {
      return type;
    }

    @Override
    public void start() {}

    @Override
    public void close() {}

    @Override
    public InetSocketAddress getInetSocketAddress() {
      return null;
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {}

    @Override
    public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {}
  }

  /** Responds to another voter's request; blocks. */
  static byte[] serve(RaftServer server, Kind kind, byte[] request) throws IOException {
    return switch (kind) {
      case APPEND_ENTRIES ->
          server.appendEntries(AppendEntriesRequestProto.parseFrom(request)).toByteArray();
      case REQUEST_VOTE -> {
        RequestVoteRequestProto vote = RequestVoteRequestProto.parseFrom(request);
        AddedVoter.activateFor(vote, server);
        yield server.requestVote(vote).toByteArray();
      }
      case INSTALL_SNAPSHOT ->
          server.installSnapshot(InstallSnapshotRequestProto.parseFrom(request)).toByteArray();
      case START_LEADER_ELECTION ->
          server
              .startLeaderElection(StartLeaderElectionRequestProto.parseFrom(request))
              .toByteArray();
    };
  }
}
