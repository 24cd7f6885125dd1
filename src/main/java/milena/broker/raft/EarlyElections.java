package milena.broker.raft;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts elections without waiting for a timeout: when the leader stops, is known to be dead, or
 * never existed. Thread-safe; calls may block.
 */
final class EarlyElections {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyElections.class);

  /** The timeout for one voter to become leader. */
  private static final long HAND_OVER_MS = 1_000;

  private final RaftServer server;
  private final ClientId caller = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  EarlyElections(RaftServer server) {
    this.server = server;
  }

  /** See {@link MetadataLog#handOver}. */
  void handOver(IntPredicate successors) {
    try {
      RaftServer.Division division = server.getDivision(RatisMetadataLog.GROUP);
      if (!division.getInfo().isLeader()) {
        return;
      }
      for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
        if (!peer.getId().equals(server.getId())
            && successors.test(RatisMetadataLog.idOf(peer.getId()))
            && handOverTo(peer.getId())) {
          return;
        }
      }
    } catch (IOException e) {
      LOG.info("Can't transfer leadership of the metadata log: {}", e.getMessage());
    }
  }

  private boolean handOverTo(RaftPeerId successor) throws IOException {
    return server
        .transferLeadership(
            new TransferLeadershipRequest(
                caller,
                server.getId(),
                RatisMetadataLog.GROUP,
                calls.incrementAndGet(),
                successor,
                HAND_OVER_MS))
        .isSuccess();
  }

  /** See {@link MetadataLog#challenge}. */
  void challenge(int deadLeader, int round) {
    try {
      RaftServer.Division division = server.getDivision(RatisMetadataLog.GROUP);
      TermIndex last = division.getRaftLog().getLastEntryTermIndex();
      RaftPeerId dead = RatisMetadataLog.peerId(deadLeader);
      if (!dead.equals(division.getInfo().getLeaderId())
          || last == null
          || turn(division, deadLeader) > round) {
        return;
      }
      // The request that a leader sends to transfer leadership. Ratis rejects it if this log's last
      // entry is of an earlier term than the leader's.
      beginElection(dead, last.toProto());
    } catch (IOException | RuntimeException e) {
      LOG.info("Can't start an election to replace controller {}: {}", deadLeader, e.toString());
    }
  }

  /** Starts the first election; does nothing if there was one. */
  void standFirst() {
    try {
      beginElection(server.getId(), TermIndexProto.getDefaultInstance());
    } catch (IOException | RuntimeException e) {
      LOG.info("Can't start the first election: {}", e.toString());
    }
  }

  private void beginElection(RaftPeerId requestor, TermIndexProto lastEntry) throws IOException {
    server.startLeaderElection(
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(requestBy(requestor, server))
            .setLeaderLastEntry(lastEntry)
            .build());
  }

  /** The header of a request to this server from another voter, or from itself. */
  static RaftRpcRequestProto requestBy(RaftPeerId requestor, RaftServer server) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(requestor.toByteString())
        .setReplyId(server.getId().toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(RatisMetadataLog.GROUP.toByteString()))
        .build();
  }

  /** This node's position among the remaining voters, by id. */
  private long turn(RaftServer.Division division, int deadLeader) {
    int self = RatisMetadataLog.idOf(server.getId());
    return division.getRaftConf().getCurrentPeers().stream()
        .mapToInt(peer -> RatisMetadataLog.idOf(peer.getId()))
        .filter(id -> id != deadLeader && id < self)
        .count();
  }
}
