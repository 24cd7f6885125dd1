package milena.log;

import static milena.log.TestBatches.NOW;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogFiles;
import milena.log.producer.ProducerSnapshots;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Damages one file of a log directory at a time. Its reader does without it, or says so. */
public class LogFilesFuzzTest extends JUnitSuite {
  private static final TopicPartition NAME = new TopicPartition("t", 0);

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path root;
  private Path partition;
  private long end;

  private PartitionLog open(boolean clean) throws IOException {
    var options = new PartitionLog.OpenOptions(end, 0, 0, clean, Integer.MAX_VALUE);
    return PartitionLog.open(
        partition, NAME, new Uuid(1, 1), CompactionTest.config(1_000, false), options, NOW);
  }

  @Before
  public void fill() throws Exception {
    root = folder.getRoot().toPath();
    partition = root.resolve("t-0");
    try (PartitionLog log = open(true)) {
      for (int i = 0; i < 7; i++) {
        TestBatches.append(log, TestBatches.of(7, 0, i, true, "v" + i), i / 3, NOW);
        ByteBuffer marker = new ControlRecord(false, 0).toBatch(7, (short) 0, NOW + i);
        log.append(marker, i / 3, new AppendOrigin.Coordinator(null), NOW);
      }
      end = log.logEndOffset();
    }
  }

  private Fuzzer fuzzer(int rounds) {
    return new Fuzzer(seeds.random(), rounds, IOException.class);
  }

  @Test
  public void indexes() throws Exception {
    for (String name : LogFiles.namesIn(partition).stream().sorted().toList()) {
      if (name.endsWith("index")) {
        Path file = partition.resolve(name);
        byte[] sound = Files.readAllBytes(file);
        fuzzer(80)
            .bytes(
                List.of(sound),
                bytes -> {
                  Files.write(file, bytes);
                  read(bytes.length % 16 < 8);
                });
        Files.write(file, sound);
      }
    }
  }

  private void read(boolean clean) throws IOException {
    PartitionLog log = open(clean);
    try {
      LogView view = log.view();
      for (long offset = 0; offset < view.logEndOffset(); offset++) {
        view.read(offset, end, 200, true).close();
        view.abortedTransactions(offset, end);
        view.offsetForTimestamp(NOW + offset);
      }
      view.offsetOfMaxTimestamp();
    } finally {
      log.closeWithoutFlush();
    }
  }

  @Test
  public void producerSnapshots() throws Exception {
    Path file = LogFiles.path(partition, end, LogFiles.PRODUCER_SNAPSHOT);
    fuzzer(5_000)
        .bytes(
            List.of(Files.readAllBytes(file)),
            bytes -> {
              if (bytes.length >= 6) {
                CRC32C crc = new CRC32C();
                crc.update(bytes, 6, bytes.length - 6);
                ByteBuffer.wrap(bytes).putInt(2, (int) crc.getValue());
              }
              ProducerSnapshots.parse(ByteBuffer.wrap(bytes));
            });
  }

  @Test
  public void textFiles() throws Exception {
    try (LogDirectory directory = LogDirectory.open(root)) {
      directory.writeIdentity(new LogDirectory.Identity("cluster", 1, new Uuid(2, 2)));
      directory.writeCheckpoint(Checkpoint.LOG_START, Map.of(NAME, 5L));
      directory.markCleanShutdown(12);
      fuzz(root.resolve("meta.properties"), text -> directory.identity());
      fuzz(root.resolve(".kafka_cleanshutdown"), text -> directory.takeCleanShutdownMark());
      fuzz(
          root.resolve("log-start-offset-checkpoint"),
          text -> directory.readCheckpoint(Checkpoint.LOG_START));
      fuzz(partition.resolve(LogFiles.PARTITION_METADATA), text -> directory.partitions());
      fuzz(partition.resolve(LogFiles.LEADER_EPOCHS), text -> read(true));
    }
  }

  private void fuzz(Path file, Fuzzer.Parser<String> reader) throws IOException {
    fuzzer(300)
        .text(
            List.of(Files.readString(file)),
            text -> {
              Files.write(file, text.getBytes(StandardCharsets.UTF_8));
              reader.parse(text);
            });
  }
}
