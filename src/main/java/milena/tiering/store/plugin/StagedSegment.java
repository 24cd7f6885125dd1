package milena.tiering.store.plugin;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import milena.log.ClosedSegment;
import milena.log.disk.CheckpointLines;
import milena.log.disk.LogFiles;
import milena.log.producer.ProducerSnapshots;
import milena.tiering.core.KafkaIndexes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;

/**
 * Prepares the files that a storage plugin uploads: the segment file, plus indexes and a producer
 * snapshot in a directory that {@link #close} deletes.
 */
record StagedSegment(Path directory, LogSegmentData files) implements AutoCloseable {

  /**
   * @param directory must not exist
   * @throws milena.log.segment.DamagedLogException if one of the batches is damaged
   */
  static StagedSegment in(Path directory, ClosedSegment segment) throws IOException {
    KafkaIndexes indexes = KafkaIndexes.of(segment);
    byte[] aborted = KafkaIndexes.transactionIndex(segment);
    long base = segment.baseOffset();
    Files.createDirectories(directory);
    try {
      return new StagedSegment(
          directory,
          new LogSegmentData(
              LogFiles.path(segment.directory(), base, LogFiles.LOG),
              Files.write(
                  LogFiles.path(directory, base, LogFiles.OFFSET_INDEX), indexes.offsetIndex()),
              Files.write(LogFiles.path(directory, base, LogFiles.TIME_INDEX), indexes.timeIndex()),
              aborted.length == 0
                  ? Optional.empty()
                  : Optional.of(
                      Files.write(
                          LogFiles.path(directory, base, LogFiles.TRANSACTION_INDEX), aborted)),
              snapshot(directory, segment),
              epochs(segment)));
    } catch (IOException e) {
      Utils.delete(directory.toFile());
      throw e;
    }
  }

  /**
   * A log that was restored, compacted or hit by a loss of power may lack a snapshot. Plugins
   * insist on one, and get one without producers: followers take theirs from the leader.
   */
  private static Path snapshot(Path directory, ClosedSegment segment) throws IOException {
    String name = LogFiles.name(segment.nextOffset(), LogFiles.PRODUCER_SNAPSHOT);
    try {
      byte[] bytes = Files.readAllBytes(segment.directory().resolve(name));
      if (ProducerSnapshots.parse(ByteBuffer.wrap(bytes)) != null) {
        return Files.write(directory.resolve(name), bytes);
      }
    } catch (NoSuchFileException missing) {
      // An unreadable snapshot is treated like a torn one.
    }
    new ProducerSnapshots(directory, List.of()).write(segment.nextOffset(), List.of());
    return directory.resolve(name);
  }

  private static ByteBuffer epochs(ClosedSegment segment) {
    return ByteBuffer.wrap(CheckpointLines.format(segment.epochs().lines()));
  }

  @Override
  public void close() throws IOException {
    Utils.delete(directory.toFile());
  }
}
