package milena.broker.partition;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import milena.common.TopicIdPartition;
import milena.log.disk.GenerationMark;
import milena.log.disk.RunMark;
import milena.log.disk.RunMark.Promise;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in a log directory's {@link RunMark} the topics whose replicas there have fsynced all
 * that they have acknowledged. For those, a power loss is only a crash.
 *
 * <p>The record is a promise: a replica keeps fsyncing until its topic has left it, whatever its
 * settings say by then ({@link ReplicaFsync}). This class is thread-safe.
 */
final class FsyncPromise {
  private static final Logger LOG = LoggerFactory.getLogger(FsyncPromise.class);

  /** The broker's next registration carries them. Further topics get no promise. */
  private static final int TOPICS_MAX = 4_096;

  private final ReplicaDirectory directory;
  private final AtomicBoolean isUpdateDue = new AtomicBoolean();

  /** Includes each topic that the file may have. */
  private volatile Set<Uuid> binding = Set.of();

  private long journalBytes;
  private Promise stored = Promise.NONE;

  /** The names of the topics that require fsync, and that the file lacks. */
  private volatile Set<String> unpromised = Set.of();

  /** What the {@link GenerationMark} has on disk; 0 until this run has written it. */
  private volatile long generation;

  private boolean wasBinding;

  /** No controller learns the generations now, so a snapshot with a promise would pass. */
  private volatile boolean isUnheard;

  FsyncPromise(ReplicaDirectory directory) {
    this.directory = directory;
  }

  /**
   * The topics that the directory's last run has promised; none if its files don't keep that.
   *
   * @param replayedBytes the size of the journal, if that was restored completely
   */
  static Set<Uuid> keptBy(Path directory, OptionalLong replayedBytes) throws IOException {
    Promise promise = RunMark.read(directory).promise();
    boolean isJournalWhole = replayedBytes.orElse(-1) >= promise.journalBytes();
    if (promise.topics().isEmpty() || isJournalWhole && promise.isAbout(directory)) {
      return promise.topics();
    }
    LOG.warn(
        "The replicas in {} that require fsync don't count as complete after a power loss: {}.",
        directory,
        isJournalWhole
            ? "its meta.properties was copied or replaced"
            : "its journal is missing or damaged");
    return Set.of();
  }

  boolean binds(Uuid topicId) {
    return binding.contains(topicId);
  }

  /**
   * The promise includes the journal's size, so that the loss of a part of it is noticed. Blocks.
   */
  synchronized void recordJournalSize(long sizeBytes, ReplicaHost host) throws IOException {
    journalBytes = sizeBytes;
    update(host);
  }

  /** Updates the file on a blocking thread, once for all requests that arrive until then. */
  void requestUpdate(ReplicaHost host) {
    if (isUpdateDue.compareAndSet(false, true)) {
      host.blocking(directory)
          .execute(
              () -> {
                isUpdateDue.set(false);
                if (directory.isOnline()) {
                  host.onDisk(directory, () -> update(host));
                }
              });
    }
  }

  Set<String> unpromised() {
    return unpromised;
  }

  long generation() {
    return generation;
  }

  /** Outdates all snapshots so far that have a promise. Only the directory's upkeep may call it. */
  void advanceGeneration(ReplicaHost host) throws IOException {
    if (isUnheard != host.settings().hasLapsed(host.nowMs())) {
      isUnheard = !isUnheard;
      update(host);
    }
    boolean isBinding = !binding.isEmpty();
    if (isBinding || wasBinding) {
      long next = 1 + (generation > 0 ? generation : GenerationMark.read(directory.path()));
      GenerationMark.write(directory.path(), next);
      generation = next;
    }
    wasBinding = isBinding;
  }

  synchronized void update(ReplicaHost host) throws IOException {
    store(host);
    unpromised =
        host.registry().all().stream()
            .filter(
                each ->
                    each instanceof ReplicaHandle replica
                        && isHere(replica)
                        && replica.status().requiresFsync())
            .filter(each -> !stored.topics().contains(each.id().topicId()))
            .map(each -> each.view().name().topic())
            .collect(Collectors.toUnmodifiableSet());
  }

  private void store(ReplicaHost host) throws IOException {
    Set<Uuid> topics = isUnheard ? new HashSet<>() : fsyncedTopics(host);
    if (topics.equals(binding)
        && topics.equals(stored.topics())
        && (topics.isEmpty() || journalBytes == stored.journalBytes())) {
      return;
    }
    Set<Uuid> both = new HashSet<>(binding);
    both.addAll(topics);
    binding = both;
    // A replica that stops fsyncing after this second look finds itself bound.
    topics.retainAll(fsyncedTopics(host));
    Promise promise = Promise.of(directory.path(), journalBytes, topics);
    RunMark.read(directory.path()).with(promise).write(directory.path(), true);
    stored = promise;
    binding = topics;
  }

  /** Shares the lock, because it writes the same file. */
  synchronized void recordRegistration(long brokerEpoch, Uuid incarnation) throws IOException {
    new RunMark(brokerEpoch, List.of(incarnation), stored)
        .write(directory.path(), !binding.isEmpty());
  }

  private Set<Uuid> fsyncedTopics(ReplicaHost host) {
    ClusterImage cluster = host.replication().cluster();
    return host.registry().all().stream()
        .filter(
            each ->
                each instanceof ReplicaHandle replica
                    && isHere(replica)
                    && replica.status().fsyncsAll())
        .map(each -> each.id().topicId())
        .distinct()
        .filter(topicId -> fsyncsAll(host, cluster.topic(topicId)))
        .sorted()
        .limit(TOPICS_MAX)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private boolean fsyncsAll(ReplicaHost host, TopicImage topic) {
    if (topic == null) {
      return false;
    }
    for (int index = 0; index < topic.partitions().size(); index++) {
      PartitionImage partition = topic.partition(index);
      boolean isInDoubt =
          host.registry().find(new TopicIdPartition(topic.id(), index))
                  instanceof ReplicaHandle replica
              ? isHere(replica) && !replica.status().fsyncsAll()
              : mayBeHere(partition.directoryOf(host.brokerId()));
      if (isInDoubt) {
        return false;
      }
    }
    return true;
  }

  private boolean isHere(ReplicaHandle replica) {
    return replica.directory() == directory;
  }

  /** A replica that has yet to open may have records of an earlier run in the page cache. */
  private boolean mayBeHere(Uuid assigned) {
    return directory.id().equals(assigned) || ReplicaDirectory.UNKNOWN.equals(assigned);
  }
}
