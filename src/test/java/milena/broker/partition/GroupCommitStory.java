package milena.broker.partition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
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

/**
 * What a {@link GroupCommit} reports as durable stays so while it overwrites or wipes its journal.
 */
public final class GroupCommitStory {
  private static final TopicPartition NAME = new TopicPartition("t", 0);
  private static final Uuid ID = new Uuid(1, 1);
  private static final int TWO_COMMITS_BYTES = 8192;

  private static final String WORD = "value";

  /** With one file, and with two that were both reused. */
  private static final Set<Integer> WIPES_AFTER = Set.of(1, 8);

  private enum Stage {
    COMMITTING,
    WIPING,
    WIPED
  }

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
      ReplicaDirectory directory = ReplicaDirectory.load(files, ID);
      GroupCommit commit = new GroupCommit(host, directory, TWO_COMMITS_BYTES, mailbox::add);
      log.joinJournal(random::nextLong);
      append(log);
      log.flush(NOW);
      Consumer<GroupCommit.Command> tell =
          command -> {
            for (mailbox.add(command); !mailbox.isEmpty(); ) {
              commit.onMessage(mailbox.remove());
            }
          };
      for (int i = 0; i < 10; i++) {
        append(log);
        JournalWrite write = log.startJournalWrite().orElseThrow();
        tell.accept(new GroupCommit.Write(write, ID, replies::add));
        assertTrue(((PartitionReplica.Journaled) replies.remove()).isDurable());
        log.journaled(write);
        Path segment = write.mark().segment();
        if (WIPES_AFTER.contains(i)) {
          assertEquals(Set.of(ID), directory.journaledTopics);
          promiseContent(disk, segment, Stage.WIPING);
          tell.accept(new GroupCommit.Wipe());
          assertEquals(Set.of(), directory.journaledTopics);
          promiseContent(disk, segment, Stage.WIPED);
        }
        promiseContent(disk, segment, Stage.COMMITTING);
      }
    }
  }

  private static void append(PartitionLog log) throws IOException {
    log.append(TestBatches.plain(NOW, WORD.repeat(300)), 0, AppendOrigin.CLIENT, NOW);
    log.writeStaged();
  }

  private static void promiseContent(Disk disk, Path segment, Stage stage) throws IOException {
    byte[] durable = Files.readAllBytes(segment);
    disk.promise(
        "the stage " + stage,
        root -> {
          for (String name : List.of("milena.journal.0", "milena.journal.1")) {
            Path journal = root.resolve(name);
            if (stage == Stage.WIPED && Files.exists(journal)) {
              assertFalse(name, Files.readString(journal, ISO_8859_1).contains(WORD));
            }
          }
          try (LogDirectory found = LogDirectory.open(root)) {
            boolean isUndamaged = JournalReplay.run(found).isPresent();
            assertTrue("a wipe looks like damage", isUndamaged || stage == Stage.COMMITTING);
          }
          byte[] restored = Files.readAllBytes(root.resolve(disk.root().relativize(segment)));
          assertArrayEquals(durable, Arrays.copyOf(restored, durable.length));
        });
  }
}
