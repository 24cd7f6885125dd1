package milena.broker.raft;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/**
 * Limits the rounds of an {@link EarlyElections early election}. Ratis repeats such an election
 * without a pre-vote for as long as a voter is silent. Two candidates whose fsyncs take longer than
 * the jitter of their timeouts would then split every vote. A candidate whose requests all fail
 * becomes a follower, and the pre-vote of its next election yields to a rival. Thread-safe.
 */
final class ForcedRounds {
  private static final int MAX_ROUNDS = 2;

  private long lastTerm;
  private int rounds;

  RaftRpc.Transport guard(RaftRpc.Transport transport) {
    return (peer, kind, request) -> {
      if (kind == RaftRpc.Kind.REQUEST_VOTE
          && roundOf(RequestVoteRequestProto.parseFrom(request)) > MAX_ROUNDS) {
        throw new IOException("The election has had too many rounds without a pre-vote");
      }
      return transport.call(peer, kind, request);
    };
  }

  private synchronized int roundOf(RequestVoteRequestProto request) {
    long term = request.getCandidateTerm();
    if (request.getPreVote()) {
      rounds = 0;
    } else if (term > lastTerm) {
      rounds = term == lastTerm + 1 ? rounds + 1 : 1;
      lastTerm = term;
    }
    return rounds;
  }
}
