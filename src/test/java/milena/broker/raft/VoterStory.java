package milena.broker.raft;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import milena.broker.raft.disk.VoterMark;
import milena.log.disk.ChecksummedLine;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.power.Disk;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * The life of a voter's metadata log. After a loss of power the voter starts, has every entry that
 * it has acknowledged, and remembers its vote. One that began empty doesn't vote before it may.
 */
public final class VoterStory {
  private static final int NO_ELECTIONS_MS = 600_000;
  private static final int TIMEOUT_SECONDS = 60;

  private final Disk disk;
  private RatisMetadataLog voter;
  private PlayedLeader leader = new PlayedLeader(2, 1, List.of());

  /** How many of the leader's entries the voter has acknowledged. */
  private int acknowledged;

  private long votedInTerm;
  private Boolean mayVote = false;

  private VoterStory(Disk disk) {
    this.disk = disk;
  }

  private static RatisMetadataLog open(Path root, List<Integer> voters) throws IOException {
    return RatisMetadataLog.start(
        new RaftSettings(1, voters, root, NO_ELECTIONS_MS), RaftRpc.Transport.NOBODY, e -> {});
  }

  /** A single voter commits on its own, and is killed and stopped. */
  public static void alone(Disk disk, Random random) throws Exception {
    for (int run = 0; run < 3; run++) {
      RatisMetadataLog log = open(disk.root(), List.of(1));
      long term = await(log, Long.MAX_VALUE);
      for (int i = 0; i < 2; i++) {
        long sequence = log.image().lastSequence() + 1;
        log.append(term, sequence, List.of(new ProducerIdsAllocated(1000 * sequence)))
            .toCompletableFuture()
            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        disk.promise(
            "run " + run,
            root -> {
              RatisMetadataLog again = open(root, List.of(1));
              try {
                assertTrue("a term is used twice", await(again, Long.MAX_VALUE) > term);
                assertTrue("an event is lost", again.image().lastSequence() >= sequence);
              } finally {
                again.abandon();
              }
            });
      }
      if (run == 0) {
        log.abandon();
      } else {
        log.close();
      }
    }
  }

  /** One of three voters is elected. Its followers may learn of a commit before it applies it. */
  public static void leading(Disk disk, Random random) throws Exception {
    CompletableFuture<Void> announced = new CompletableFuture<>();
    RaftRpc.Transport followers =
        (peer, kind, request) -> {
          if (kind == RaftRpc.Kind.REQUEST_VOTE) {
            return PlayedFollower.vote(request);
          }
          var append = AppendEntriesRequestProto.parseFrom(request);
          if (append.getLeaderCommit() >= 0 && !announced.isDone()) {
            disk.promise("the time after a commit", VoterStory::requireEntries);
            announced.complete(null);
          }
          return PlayedFollower.take(append);
        };
    RatisMetadataLog log =
        RatisMetadataLog.start(
            new RaftSettings(1, TestVoters.IDS, disk.root(), 200), followers, e -> {});
    try {
      log.vote();
      announced.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } finally {
      log.abandon();
    }
  }

  private static void requireEntries(Path root) throws IOException {
    RatisMetadataLog log = open(root, TestVoters.IDS);
    try {
      assertFalse("a committed entry is lost", log.isEmpty());
    } finally {
      log.abandon();
    }
  }

  /** One of three voters follows leaders that come and go. */
  public static void following(Disk disk, Random random) throws Exception {
    new VoterStory(disk).follow();
  }

  private void follow() throws Exception {
    promise("the first start");
    voter = open(disk.root(), TestVoters.IDS);
    voter.learn();
    append(3);
    mayVote = null;
    promise("the admission");
    voter.vote();
    mayVote = true;
    append(2);

    elect(4);
    append(2);
    leader.append(voter, acknowledged, acknowledged);
    await(voter, acknowledged);
    promise("a stop, with its snapshot");
    voter.close();
    voter = open(disk.root(), TestVoters.IDS);

    grow(10);
    promise("the installation of a snapshot");
    leader.install(voter);
    acknowledged = leader.log().size();
    promise("the time after the installation");
    await(voter, acknowledged);
    append(2);

    killBeforeItsForce();
    elect(acknowledged);
    append(1);
    tearTheTail();
    elect(acknowledged);
    append(1);
    fillTheCopyOfVotes();
    elect(acknowledged);
    voter.abandon();
  }

  private void grow(int count) {
    List<Long> log = new ArrayList<>(leader.log());
    log.addAll(Collections.nCopies(count, leader.term()));
    leader = new PlayedLeader(leader.id(), leader.term(), log);
  }

  private void append(int count) throws IOException {
    grow(count);
    leader.append(voter, acknowledged, 0);
    acknowledged = leader.log().size();
    promise("term " + leader.term() + " with " + acknowledged + " entries");
  }

  /** The next leader has only the first entries, and one of its own behind them. */
  private void elect(int kept) throws IOException {
    leader = new PlayedLeader(2, leader.term() + 2, leader.log().subList(0, kept));
    acknowledged = kept;
    promise("an election");
    grow(1);
    assertTrue(leader.getsVoteOf(voter));
    votedInTerm = leader.term();
    promise("the time after a vote");
  }

  /** The next run finds the entry in the page cache, and acknowledges it. */
  private void killBeforeItsForce() throws IOException {
    grow(1);
    disk.forcing(false);
    leader.append(voter, acknowledged, 0);
    voter.abandon();
    disk.forcing(true);
    voter = open(disk.root(), TestVoters.IDS);
    append(0);
  }

  private void tearTheTail() throws IOException {
    voter.abandon();
    Files.write(
        file(disk.root(), "log_inprogress.*"), new byte[] {90, 8, 1}, StandardOpenOption.APPEND);
    disk.settle();
    promise("a start with a torn entry");
    voter = open(disk.root(), TestVoters.IDS);
  }

  /** The next vote then replaces the file. */
  private void fillTheCopyOfVotes() throws IOException {
    Files.writeString(file(disk.root(), "vote"), "\n".repeat(4096), StandardOpenOption.APPEND);
    disk.settle();
  }

  private static Path file(Path root, String name) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(file -> file.getFileName().toString().matches(name))
          .findAny()
          .orElseThrow();
    }
  }

  private void promise(String chapter) {
    disk.promise(
        chapter, new Promised(leader.log().subList(0, acknowledged), votedInTerm, mayVote));
  }

  /**
   * @param mayVote null if it may be either
   */
  private record Promised(List<Long> log, long votedInTerm, Boolean mayVote)
      implements Disk.Promise {
    @Override
    public void check(Path root) throws Exception {
      if (votedInTerm > 0) {
        Files.write(file(root, "raft-meta"), new byte[0]); // as a full disk may leave it
      }
      // The files are copies, whereas a power loss keeps their inodes.
      Path group = RaftSettings.groupDirectory(root);
      ChecksummedLine.read(group.resolveSibling("voter"))
          .ifPresent(line -> new VoterMark(group).running(Long.parseLong(line.split(" ")[0])));
      RatisMetadataLog voter = open(root, TestVoters.IDS);
      try {
        if (mayVote != null) {
          assertEquals("may vote", mayVote, voter.mayVote());
        }
        voter.learn();
        if (votedInTerm > 0) {
          var rival = new PlayedLeader(3, votedInTerm, Collections.nCopies(100, votedInTerm));
          assertFalse("it votes twice in a term", rival.getsVoteOf(voter));
        }
        if (!log.isEmpty() && voter.image().lastSequence() < log.size()) {
          PlayedLeader next = new PlayedLeader(3, 99, log);
          next.append(voter, log.size(), log.size());
          await(voter, log.size());
          assertEquals(next.image(log.size()), voter.image());
        }
      } finally {
        voter.abandon();
      }
    }
  }

  /** Waits until the voter has an event, or leads; then returns its term. */
  private static long await(RatisMetadataLog log, long sequence) throws Exception {
    CompletableFuture<Long> done = new CompletableFuture<>();
    log.observe(
        new MetadataLog.Observer() {
          @Override
          public void onImage(ClusterImage image) {
            if (image.lastSequence() >= sequence) {
              done.complete(-1L);
            }
          }

          @Override
          public void onLeaderReady(long term) {
            done.complete(term);
          }

          @Override
          public void onLeadershipLost() {}
        });
    return done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
