package milena.broker.partition;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import milena.log.journal.FlushJournal;
import milena.log.journal.JournalCheckpoint;
import milena.log.journal.JournalWipe;
import milena.log.journal.JournalWrite;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the writes of a log directory's replicas durable, with one fsync for all that have
 * accumulated. It blocks, and is single-threaded: a node runs it in an actor, and the simulation
 * without one.
 */
public final class GroupCommit {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

  public sealed interface Command {}

  record Write(JournalWrite write, Uuid topicId, Recipient<PartitionReplica.Command> replica)
      implements Command {}

  /** Removes all records so far from the journal, while commits go on. */
  record Wipe() implements Command {}

  private enum Step implements Command {
    COMMIT,
    CHECKPOINTED,
    WIPED,
    NOT_WIPED
  }

  private final ReplicaHost host;
  private final ReplicaDirectory directory;
  private final FlushJournal journal;
  private final Recipient<Command> self;
  private final List<Write> waiting = new ArrayList<>();
  private boolean isFailing;

  /** The topics with entries from after the start of the last wipe. */
  private final Set<Uuid> topics = new HashSet<>();

  /** The topics with entries that the running wipe removes. */
  private final Set<Uuid> wipedTopics = new HashSet<>();

  /** The journal's size in the promise. */
  private long recordedBytes;

  public GroupCommit(
      ReplicaHost host, ReplicaDirectory directory, int fileBytes, Recipient<Command> self) {
    this.host = host;
    this.directory = directory;
    this.journal = new FlushJournal(directory.path(), directory.space(), fileBytes);
    this.self = self;
  }

  public void onMessage(Command message) {
    if (message instanceof Write write) {
      if (waiting.isEmpty()) {
        self.tell(Step.COMMIT); // after the writes that are already queued
      }
      waiting.add(write);
    } else if (message == Step.COMMIT) {
      commit();
    } else if (message == Step.NOT_WIPED) {
      journal.onCheckpointed(); // the next request for a wipe tries again
    } else {
      if (message == Step.CHECKPOINTED) {
        journal.onCheckpointed();
      } else if (message == Step.WIPED) {
        journal.onWiped();
      } else if (!journal.isWiping()) {
        journal.startWipe();
        wipedTopics.addAll(topics);
        topics.clear();
      }
      continueWipe();
    }
  }

  private void continueWipe() {
    journal.continueWipe(this::checkpoint, this::wipe);
    if (!journal.isWiping()) {
      wipedTopics.removeAll(topics);
      directory.journaledTopics.removeAll(wipedTopics);
      wipedTopics.clear();
    }
  }

  private void wipe(JournalWipe wipe) {
    host.blocking(directory)
        .execute(
            () -> {
              boolean isDone = directory.isOnline() && host.onDisk(directory, () -> wipe.run());
              self.tell(isDone ? Step.WIPED : Step.NOT_WIPED);
            });
  }

  private void commit() {
    List<JournalWrite> writes = waiting.stream().map(Write::write).toList();
    int count = FlushJournal.fitting(writes);
    List<Write> done = waiting.subList(0, count);
    for (Write each : done) {
      if (topics.add(each.topicId)) {
        directory.journaledTopics.add(each.topicId);
      }
    }
    Set<JournalWrite> durable = directory.isOnline() ? store(writes.subList(0, count)) : Set.of();
    done.forEach(
        each ->
            each.replica.tell(
                new PartitionReplica.Journaled(each.write, durable.contains(each.write))));
    done.clear();
    if (!waiting.isEmpty()) {
      self.tell(Step.COMMIT);
    }
  }

  private Set<JournalWrite> store(List<JournalWrite> writes) {
    List<Set<JournalWrite>> durable = new ArrayList<>(1);
    Throwable failure =
        host.attempt(() -> durable.add(commitAndRecordSize(writes)), host.counters()::flushed);
    if (failure != null
        && !isFailing
        && !(failure instanceof IOException io && host.failIfDisk(directory, io))) {
      LOG.warn(
          "Can't write the journal in {}, so each replica fsyncs its own files: {}.",
          directory,
          failure.toString());
    }
    isFailing = failure != null;
    return isFailing ? Set.of() : durable.get(0);
  }

  private Set<JournalWrite> commitAndRecordSize(List<JournalWrite> writes) throws IOException {
    Set<JournalWrite> durable = journal.commit(writes, this::checkpoint);
    if (!durable.isEmpty() && journal.sizeBytes() != recordedBytes) {
      directory.fsyncPromise.recordJournalSize(journal.sizeBytes(), host);
      recordedBytes = journal.sizeBytes();
    }
    return durable;
  }

  /** After a failure, the file is kept for the next start. A second fsync could succeed falsely. */
  private void checkpoint(JournalCheckpoint checkpoint) {
    host.blocking(directory)
        .execute(
            () -> {
              if (directory.isOnline() && host.onDisk(directory, () -> checkpoint.force())) {
                self.tell(Step.CHECKPOINTED);
              }
            });
  }
}
