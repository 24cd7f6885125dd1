package milena.tiering.store.plugin;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** A storage plugin in memory. Like Kafka's own for tests, it ignores the end of a range. */
public class MemoryStorage implements RemoteStorageManager {
  record Copy(byte[] log, Map<IndexType, byte[]> indexes) {}

  final Map<RemoteLogSegmentId, Copy> copies = new ConcurrentHashMap<>();
  volatile PluginCalls calls = new PluginCalls();
  volatile Optional<CustomMetadata> custom = Optional.empty();

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public Optional<CustomMetadata> copyLogSegmentData(
      RemoteLogSegmentMetadata segment, LogSegmentData files) throws RemoteStorageException {
    try {
      Map<IndexType, byte[]> indexes = new EnumMap<>(IndexType.class);
      indexes.put(IndexType.OFFSET, Files.readAllBytes(files.offsetIndex()));
      indexes.put(IndexType.TIMESTAMP, Files.readAllBytes(files.timeIndex()));
      indexes.put(IndexType.PRODUCER_SNAPSHOT, Files.readAllBytes(files.producerSnapshotIndex()));
      indexes.put(IndexType.LEADER_EPOCH, Utils.toArray(files.leaderEpochIndex()));
      if (files.transactionIndex().isPresent()) {
        indexes.put(IndexType.TRANSACTION, Files.readAllBytes(files.transactionIndex().get()));
      }
      copies.put(
          segment.remoteLogSegmentId(), new Copy(Files.readAllBytes(files.logSegment()), indexes));
    } catch (IOException e) {
      throw new RemoteStorageException(e);
    }
    calls.on("copy");
    return custom;
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int from)
      throws RemoteStorageException {
    byte[] log = copy(segment).log();
    calls.on("fetch");
    return new ByteArrayInputStream(log, from, log.length) {
      @Override
      public void close() {
        calls.on("stream closed");
      }
    };
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int from, int last)
      throws RemoteStorageException {
    calls.on("range " + from + "-" + last);
    return fetchLogSegment(segment, from);
  }

  @Override
  public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type)
      throws RemoteStorageException {
    calls.on(type + " " + segment.startOffset());
    byte[] index = copy(segment).indexes().get(type);
    if (index == null) {
      throw new RemoteResourceNotFoundException("no such index");
    }
    return new ByteArrayInputStream(index);
  }

  private Copy copy(RemoteLogSegmentMetadata segment) throws RemoteResourceNotFoundException {
    return Optional.ofNullable(copies.get(segment.remoteLogSegmentId()))
        .orElseThrow(() -> new RemoteResourceNotFoundException("no such segment"));
  }

  @Override
  public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) {
    calls.on("delete");
    if (segment.customMetadata().equals(custom)) {
      copies.remove(segment.remoteLogSegmentId());
    }
  }

  @Override
  public void close() {
    calls.on("close storage");
  }
}
