package milena.broker.raft;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import milena.log.disk.DurableFiles;
import milena.metadata.VoterLog;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/**
 * Keeps a voter whose directory was lost, restored or shortened from voting. It may have
 * acknowledged entries that it no longer has, so its vote could elect a leader without them.
 *
 * <pre>
 *   SHUT ----new cluster, or only two voters-----------------------------> VOTING
 *     \                                                                    ^
 *      +--its run is committed without it--> LEARNING --it has that entry--+
 * </pre>
 *
 * An entry committed while this voter was shut is on a majority of the others. So its leader had
 * all committed entries, and so does this voter once it has that entry. A marker file makes the
 * next run start again if this one crashes on the way.
 *
 * <p>If the others can't elect a leader, a restored voter compares its log with those of all
 * others. It then learns too, and meanwhile supports only candidates that have the newest of these
 * logs.
 */
final class VoterGate {
  private static final String MARK = "joining";

  private final Path mark;
  private final Duration held;
  private final CountDownLatch opened = new CountDownLatch(1);
  private volatile Stage stage;

  /** Null unless the logs were compared. */
  private volatile VoterLog newest;

  private enum Stage {
    SHUT,
    LEARNING,
    VOTING
  }

  private VoterGate(Path mark, Duration held, Stage stage) {
    this.mark = mark;
    this.held = held;
    this.stage = stage;
  }

  /**
   * Called before a voter opens its directory.
   *
   * @param directory the existing directory of the log
   * @param isNew whether it has no log yet
   * @param voters the number of voters, 0 if unknown. With two, the other one has all committed
   *     entries, and can't lead without this vote, which is therefore safe.
   * @param held how long a vote request waits for this voter to open
   */
  static VoterGate of(Path directory, boolean isNew, int voters, Duration held) throws IOException {
    Path mark = directory.resolve(MARK);
    boolean shut = (voters == 0 || voters > 2) && (isNew || isJoining(directory));
    if (shut) {
      markJoining(directory);
    }
    return new VoterGate(mark, held, shut ? Stage.SHUT : Stage.VOTING);
  }

  static void markJoining(Path directory) throws IOException {
    if (!isJoining(directory)) {
      Files.createFile(directory.resolve(MARK));
      DurableFiles.forceDirectory(directory);
    }
  }

  static boolean isJoining(Path directory) {
    return Files.exists(directory.resolve(MARK));
  }

  /** Called at startup. The voter's own mark shuts the next run again, until it has caught up. */
  void shutAsRestored() {
    stage = Stage.SHUT;
  }

  /** Accepts entries, and supports candidates whose log is at least as new as this one. */
  void elect(VoterLog newestOfAll) {
    newest = newestOfAll;
    learn();
  }

  private boolean supports(byte[] voteRequest) throws IOException {
    if (mayVote() || newest == null) {
      return mayVote();
    }
    TermIndexProto last = RequestVoteRequestProto.parseFrom(voteRequest).getCandidateLastEntry();
    return !newest.endsAfter(last.getTerm(), last.getIndex());
  }

  boolean isShut() {
    return stage == Stage.SHUT;
  }

  boolean mayVote() {
    return stage == Stage.VOTING;
  }

  /** Accepts the leader's entries from now on. */
  void learn() {
    if (stage == Stage.SHUT) {
      stage = Stage.LEARNING;
      opened.countDown();
    }
  }

  /** Takes part as a normal voter from now on. */
  void vote() throws IOException {
    Files.deleteIfExists(mark);
    stage = Stage.VOTING;
    opened.countDown();
  }

  /**
   * Checks whether this voter may respond. Vote requests to a shut voter wait for a while: in a new
   * cluster it is about to vote, and a rejection would cost the first election.
   *
   * @throws IOException when it may not
   */
  void requireMayRespond(RaftRpc.Kind kind, byte[] request) throws IOException {
    boolean may =
        kind == RaftRpc.Kind.REQUEST_VOTE
            ? awaitOpen() && supports(request)
            : mayVote() || !isShut() && kind.writesLog();
    if (!may) {
      throw new IOException("This voter may lack entries: it may not take part yet");
    }
  }

  private boolean awaitOpen() throws InterruptedIOException {
    try {
      return !isShut() || opened.await(held.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted while a request for a vote was held");
    }
  }

  /** Wraps the transport so that this voter requests no votes before it may vote. */
  RaftRpc.Transport guard(RaftRpc.Transport transport) {
    return (peer, kind, request) -> {
      if (kind == RaftRpc.Kind.REQUEST_VOTE && !supports(request)) {
        throw new IOException("This voter may lack entries: it may not stand for election");
      }
      return transport.call(peer, kind, request);
    };
  }
}
