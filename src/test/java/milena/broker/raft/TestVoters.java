package milena.broker.raft;

import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.rules.ExternalResource;
import org.junit.rules.TemporaryFolder;

/** Voters 1, 2 and 3 of a metadata log in this JVM. */
public final class TestVoters extends ExternalResource {
  public static final List<Integer> IDS = List.of(1, 2, 3);

  private static final int TIMEOUT_SECONDS = 180;

  private final int electionTimeoutMs;
  private final Way way;
  private final TemporaryFolder folder = new TemporaryFolder();
  private final Map<Integer, RatisMetadataLog> logs = new ConcurrentHashMap<>();
  private final BlockingQueue<Leading> leads = new LinkedBlockingQueue<>();
  private volatile Predicate<AppendEntriesRequestProto> isDropped = any -> false;

  /** An elected voter. */
  public record Leading(int id, long term) {}

  /** Connects the voters. */
  public interface Way {
    RaftRpc.Transport from(int id, Duration requestTimeout);

    /** Makes this voter reachable. */
    void open(int id, RatisMetadataLog log);

    void close(int id);

    /** Called when all voters are closed. */
    void end();
  }

  /**
   * @param electionTimeoutMs short for tests that wait for failing elections, long for those that
   *     need a lasting leader
   */
  public TestVoters(int electionTimeoutMs, Way way) {
    this.electionTimeoutMs = electionTimeoutMs;
    this.way = way;
  }

  /** Connects the voters through actors of one system. */
  public TestVoters(int electionTimeoutMs) {
    this(electionTimeoutMs, Duration.ZERO);
  }

  /**
   * Voters that are slow at first, as on a busy machine.
   *
   * @param firstResponse the delay of each voter's first answer to a candidate
   */
  public TestVoters(int electionTimeoutMs, Duration firstResponse) {
    this(electionTimeoutMs, new OneSystem(firstResponse));
  }

  /** Delays each AppendEntries request from now on, if the voters were created as slow ones. */
  void delayAppends(Duration delay) {
    ((OneSystem) way).appendDelay = delay;
  }

  public void dropAppends(Predicate<AppendEntriesRequestProto> which) {
    isDropped = which;
  }

  @Override
  protected void before() throws Throwable {
    folder.create();
  }

  @Override
  protected void after() {
    Set.copyOf(logs.keySet()).forEach(this::stop);
    way.end();
    folder.delete();
  }

  /** Opens a voter's log; a voter with an empty directory is shut at first. */
  public RatisMetadataLog start(int id) throws IOException {
    return start(id, IDS);
  }

  /** The same with these voters in its settings. */
  public RatisMetadataLog start(int id, List<Integer> listed) throws IOException {
    RaftSettings settings = new RaftSettings(id, listed, directory(id), electionTimeoutMs);
    RaftRpc.Transport intact = way.from(id, settings.requestTimeout());
    RaftRpc.Transport transport =
        (peer, kind, request) -> {
          if (kind == RaftRpc.Kind.APPEND_ENTRIES
              && isDropped.test(AppendEntriesRequestProto.parseFrom(request))) {
            throw new IOException("The request was dropped");
          }
          return intact.call(peer, kind, request);
        };
    RatisMetadataLog log = RatisMetadataLog.start(settings, transport, failure -> {});
    logs.put(id, log);
    way.open(id, log);
    log.observe(
        new MetadataLog.Observer() {
          @Override
          public void onImage(ClusterImage image) {}

          @Override
          public void onLeaderReady(long term) {
            leads.add(new Leading(id, term));
          }

          @Override
          public void onLeadershipLost() {}
        });
    return log;
  }

  /** Starts all voters on empty directories and lets them vote. */
  public void startNewCluster() throws IOException {
    for (int id : IDS) {
      assertTrue(start(id).isShut());
    }
    for (RatisMetadataLog log : logs.values()) {
      assertTrue(log.isShut() && log.isEmpty());
      log.vote();
    }
  }

  /** Stops a voter as a crash would. */
  public void stop(int id) {
    way.close(id);
    logs.remove(id).abandon();
  }

  /** A running voter. */
  public RatisMetadataLog log(int id) {
    return logs.get(id);
  }

  public Path directory(int id) {
    return folder.getRoot().toPath().resolve("node" + id);
  }

  /** One of Ratis's files. */
  public Path file(int id, String name) throws IOException {
    try (Stream<Path> all = Files.walk(directory(id))) {
      return all.filter(file -> file.endsWith(name)).findFirst().orElseThrow();
    }
  }

  /** Deletes the directory of a stopped voter. */
  public void wipe(int id) throws IOException {
    try (Stream<Path> all = Files.walk(directory(id))) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /** Returns the next elected voter, or the one elected since the last call. */
  public Leading leader() throws InterruptedException {
    Leading leading = leads.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertTrue("there is no leader", leading != null);
    return leading;
  }

  /** Forgets earlier elections. */
  public void forgetLeaders() {
    leads.clear();
  }

  /** Checks that no voter is elected in four times the longest election timeout. */
  public void nobodyLeads(String why) throws InterruptedException {
    assertNull(why, leads.poll(electionTimeoutMs * 6L, TimeUnit.MILLISECONDS));
  }

  /** Commits an event through a leader. */
  public void append(Leading leader, long sequence, MetadataEvent event) throws Exception {
    log(leader.id())
        .append(leader.term(), sequence, List.of(event))
        .toCompletableFuture()
        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns a voter's image once it has an event. */
  public ClusterImage awaitImage(int id, long sequence) throws InterruptedException {
    BlockingQueue<ClusterImage> images = new LinkedBlockingQueue<>();
    log(id)
        .observe(
            new MetadataLog.Observer() {
              @Override
              public void onImage(ClusterImage image) {
                images.add(image);
              }

              @Override
              public void onLeaderReady(long term) {}

              @Override
              public void onLeadershipLost() {}
            });
    ClusterImage image = ClusterImage.EMPTY;
    while (image.lastSequence() < sequence) {
      image = images.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      assertTrue("Voter " + id + " never reaches event " + sequence, image != null);
    }
    return image;
  }

  /** Waits until a voter has a later term, even one that it can't write. */
  public void awaitTermAfter(int id, long term) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (log(id).quorum().term() <= term) {
      assertTrue("Voter " + id + " stays in term " + term, System.nanoTime() - deadline < 0);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
  }

  /** The voters' actor system, if they share one. */
  public ActorTestKit kit() {
    return ((OneSystem) way).kit;
  }

  private static final class OneSystem implements Way {
    private final ActorTestKit kit = ActorTestKit.create("voters", ConfigFactory.load());
    private final Map<String, ActorRef<RaftEndpoint.Call>> endpoints = new ConcurrentHashMap<>();
    private final Duration firstResponse;
    private volatile Duration appendDelay = Duration.ZERO;

    OneSystem(Duration firstResponse) {
      this.firstResponse = firstResponse;
    }

    @Override
    public RaftRpc.Transport from(int id, Duration requestTimeout) {
      return new ActorTransport(
          kit.system(),
          peer -> Optional.ofNullable(endpoints.get(peer)),
          Optional::empty,
          requestTimeout,
          () -> ClusterImage.EMPTY);
    }

    @Override
    public void open(int id, RatisMetadataLog log) {
      ActorRef<RaftEndpoint.Call> endpoint = kit.spawn(RaftEndpoint.create(log, Optional::empty));
      endpoints.put(
          Integer.toString(id), firstResponse.isZero() ? endpoint : kit.spawn(late(endpoint)));
    }

    /** Delays pre-vote and AppendEntries requests. */
    private Behavior<RaftEndpoint.Call> late(ActorRef<RaftEndpoint.Call> endpoint) {
      return Behaviors.receive(
          (context, call) -> {
            if (call.kind() == RaftRpc.Kind.REQUEST_VOTE
                && RequestVoteRequestProto.parseFrom(call.request()).getPreVote()) {
              context.scheduleOnce(firstResponse, endpoint, call);
            } else if (call.kind() == RaftRpc.Kind.APPEND_ENTRIES && !appendDelay.isZero()) {
              context.scheduleOnce(appendDelay, endpoint, call);
            } else {
              endpoint.tell(call);
            }
            return Behaviors.same();
          });
    }

    @Override
    public void close(int id) {
      kit.stop(endpoints.remove(Integer.toString(id)));
    }

    @Override
    public void end() {
      kit.shutdownTestKit();
    }
  }
}
