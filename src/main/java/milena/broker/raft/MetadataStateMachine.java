package milena.broker.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import milena.broker.raft.disk.RatisDirectorySync;
import milena.broker.raft.disk.ReceivedSnapshot;
import milena.broker.raft.disk.SnapshotFile;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.format.ImageCodec;
import milena.metadata.format.LaterReleaseException;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries to this node's image, on Ratis's updater thread, and writes snapshots.
 * Observers are called under one lock, so each sees the changes in order.
 */
final class MetadataStateMachine extends BaseStateMachine {
  static final ByteString APPLIED = ByteString.EMPTY;
  static final ByteString REJECTED = ByteString.copyFromUtf8("stale");

  private static final Logger LOG = LoggerFactory.getLogger(MetadataStateMachine.class);
  private static final long NOT_LEADING = -1;
  private static final int NO_LEADER = -1;
  private static final long SNAPSHOT_RETRY_ENTRIES = 200;

  private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
  private final List<MetadataLog.Observer> observers = new ArrayList<>();
  private final Path directory;
  private final RatisDirectorySync names;
  private final Consumer<Throwable> onFailure;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AppliedEntries applied = new AppliedEntries();
  private volatile ClusterImage image = ClusterImage.EMPTY;
  private volatile boolean snapshotsWanted = true;
  private volatile RaftStorageMetadataFile votes;
  private long leadingTerm = NOT_LEADING;
  private int leader = NO_LEADER;
  private long nextSnapshotIndex;

  /**
   * @param directory Ratis's directory
   * @param onFailure called when a committed entry can't be applied, so that this node can't
   *     continue
   */
  MetadataStateMachine(Path directory, Consumer<Throwable> onFailure) {
    this.directory = directory;
    this.names = new RatisDirectorySync(directory);
    this.onFailure = onFailure;
  }

  ClusterImage image() {
    return image;
  }

  void observe(MetadataLog.Observer observer) {
    synchronized (observers) {
      observers.add(observer);
      observer.onImage(image);
      if (leadingTerm != NOT_LEADING) {
        observer.onLeaderReady(leadingTerm);
      } else if (leader != NO_LEADER) {
        observer.onLeader(leader);
      }
    }
  }

  /** Reached when all entries are applied and the last snapshot is taken. */
  CountDownLatch closed() {
    return closed;
  }

  /** The term and vote that Ratis has on disk. Set before this voter responds to requests. */
  RaftStorageMetadata persistedVote() throws IOException {
    return votes.getMetadata();
  }

  /** See {@link RatisDirectorySync#force}. */
  void forceNames() throws IOException {
    names.force();
  }

  void stopSnapshots() {
    snapshotsWanted = false;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage)
      throws IOException {
    super.initialize(server, group, raftStorage);
    votes = raftStorage.getMetadataFile();
    getLifeCycle()
        .startAndTransition(
            () -> {
              storage.init(raftStorage);
              restore();
            });
  }

  /** Called when a snapshot from the leader is complete, before it replaces the log. */
  @Override
  public void pause() {
    try {
      ReceivedSnapshot.keep(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  /** Loads a snapshot received from the leader. */
  @Override
  public void reinitialize() throws IOException {
    storage.loadLatestSnapshot();
    restore();
    if (getLifeCycle().getCurrentState() == LifeCycle.State.PAUSED) {
      getLifeCycle().transition(LifeCycle.State.STARTING);
      getLifeCycle().transition(LifeCycle.State.RUNNING);
    }
  }

  private void restore() throws IOException {
    SingleFileSnapshotInfo snapshot = storage.getLatestSnapshot();
    if (snapshot == null) {
      Files.createDirectories(directory.resolve("sm")); // a crash may have taken it
      return;
    }
    Path file = snapshot.getFile().getPath();
    try {
      publish(ImageCodec.decode(Files.readAllBytes(file)));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "The metadata snapshot " + file + " can't be read: " + e.getMessage(), e);
    }
    setLastAppliedTermIndex(snapshot.getTermIndex());
    applied.add(image.lastSequence(), snapshot.getTermIndex().getIndex());
  }

  /** See {@link MetadataLog#entryOf}. */
  long entryOf(long sequence) {
    return sequence >= image.lastSequence()
        ? getLastAppliedTermIndex().getIndex()
        : applied.entryOf(sequence);
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto raftEntry = transaction.getLogEntry();
    try {
      Optional<LogEntry> entry = LogEntry.after(image, raftEntry);
      if (entry.isPresent()) {
        forceNames();
        publish(entry.get().events());
        applied.add(image.lastSequence(), raftEntry.getIndex());
      }
      updateLastAppliedTermIndex(raftEntry.getTerm(), raftEntry.getIndex());
      return CompletableFuture.completedFuture(
          Message.valueOf(entry.isPresent() ? APPLIED : REJECTED));
    } catch (IOException e) {
      onFailure.accept(e);
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      if (!(e instanceof LaterReleaseException)) {
        LOG.error("Entry {} of the metadata log can't be applied", raftEntry.getIndex(), e);
      }
      onFailure.accept(e);
      throw e;
    }
  }

  private void publish(ClusterImage next) {
    synchronized (observers) {
      image = next;
      observers.forEach(observer -> observer.onImage(next));
    }
  }

  private void publish(List<MetadataEvent> events) {
    ClusterImage next = image.applyAll(events);
    synchronized (observers) {
      image = next;
      observers.forEach(observer -> observer.onEvents(events, next));
    }
  }

  @Override
  public void notifyLeaderReady() {
    getServer()
        .thenAccept(
            server -> {
              try {
                leads(server.getDivision(getGroupId()).getInfo().getCurrentTerm());
              } catch (IOException e) {
                LOG.warn("This node leads the metadata log but can't read its own term", e);
              }
            });
  }

  private void leads(long term) {
    synchronized (observers) {
      leadingTerm = term;
      observers.forEach(observer -> observer.onLeaderReady(term));
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
    LOG.info("This node no longer leads the metadata log");
    loseLeadership();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
    if (!member.getPeerId().equals(newLeader)) {
      loseLeadership();
    }
    synchronized (observers) {
      leader = RatisMetadataLog.idOf(newLeader);
      observers.forEach(observer -> observer.onLeader(leader));
    }
  }

  private void loseLeadership() {
    synchronized (observers) {
      if (leadingTerm != NOT_LEADING) {
        leadingTerm = NOT_LEADING;
        observers.forEach(MetadataLog.Observer::onLeadershipLost);
      }
    }
  }

  /**
   * Writes a snapshot. After a failure, such as a full disk, the log is kept and the next attempt
   * follows some entries later.
   */
  @Override
  public long takeSnapshot() {
    TermIndex at = getLastAppliedTermIndex();
    if (!snapshotsWanted || at.getIndex() < nextSnapshotIndex) {
      return RaftLog.INVALID_LOG_INDEX;
    }
    nextSnapshotIndex = at.getIndex() + SNAPSHOT_RETRY_ENTRIES;
    Path file = storage.getSnapshotFile(at.getTerm(), at.getIndex()).toPath();
    try {
      MD5Hash digest = SnapshotFile.write(file, ImageCodec.encode(image));
      storage.updateLatestSnapshot(
          new SingleFileSnapshotInfo(new FileInfo(file, digest), at.getTerm(), at.getIndex()));
      nextSnapshotIndex = 0;
      return at.getIndex();
    } catch (IOException e) {
      LOG.warn("Can't write a metadata snapshot, will retry later: {}", e.toString());
      return RaftLog.INVALID_LOG_INDEX;
    }
  }

  @Override
  public SimpleStateMachineStorage getStateMachineStorage() {
    return storage;
  }

  /** Ignores the interrupt of our own close, which is no disk failure. */
  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    if (cause instanceof ClosedByInterruptException) {
      LOG.debug("The metadata log was closed during a write", cause);
      return;
    }
    onFailure.accept(cause);
  }

  @Override
  public void close() {
    loseLeadership();
    closed.countDown();
  }
}
