package milena.broker.partition;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.Random;
import milena.common.config.LogConfig;
import milena.log.PartitionLog;
import milena.log.TestBatches;
import milena.log.disk.LogDirectory;
import milena.log.journal.JournalReplay;
import milena.log.journal.JournalWrite;
import milena.power.Disk;
import milena.record.AppendOrigin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** What a {@link GroupCommit} reports as durable stays so while it overwrites its journal. */
public final class GroupCommitStory {
  private static final TopicPartition NAME = new TopicPartition("t", 0);
  private static final Uuid ID = new Uuid(1, 1);
  private static final int TWO_COMMITS_BYTES = 8192;

  private GroupCommitStory() {}

  public static void run(Disk disk, Random random) throws IOException {
    Queue<GroupCommit.Command> mailbox = new ArrayDeque<>();
    Queue<PartitionReplica.Command> replies = new ArrayDeque<>();
    ReplicaHost host =
        TestHosts.alone(1, new PartitionRegistry(), () -> NOW, Runnable::run, failed -> {});
    try (LogDirectory files = LogDirectory.open(disk.root());
        PartitionLog log =
            PartitionLog.open(
                files.partitionPath(NAME),
                NAME,
                ID,
                LogConfig.DEFAULT,
                PartitionLog.OpenOptions.NEW,
                NOW)) {
      GroupCommit commit =
          new GroupCommit(host, ReplicaDirectory.load(files, ID), TWO_COMMITS_BYTES, mailbox::add);
      log.joinJournal(random::nextLong);
      append(log);
      log.flush(NOW);
      for (int i = 0; i < 8; i++) {
        append(log);
        JournalWrite write = log.startJournalWrite().orElseThrow();
        mailbox.add(new GroupCommit.Write(write, replies::add));
        while (!mailbox.isEmpty()) {
          commit.onMessage(mailbox.remove());
        }
        assertTrue(((PartitionReplica.Journaled) replies.remove()).isDurable());
        log.journaled(write);
        promiseContent(disk, write.mark().segment());
      }
    }
  }

  private static void append(PartitionLog log) throws IOException {
    log.append(TestBatches.plain(NOW, "value"), 0, AppendOrigin.CLIENT, NOW);
    log.writeStaged();
  }

  private static void promiseContent(Disk disk, Path segment) throws IOException {
    byte[] durable = Files.readAllBytes(segment);
    disk.promise(
        "the time after a commit",
        root -> {
          try (LogDirectory found = LogDirectory.open(root)) {
            JournalReplay.run(found);
          }
          byte[] restored = Files.readAllBytes(root.resolve(disk.root().relativize(segment)));
          assertArrayEquals(durable, Arrays.copyOf(restored, durable.length));
        });
  }
}
