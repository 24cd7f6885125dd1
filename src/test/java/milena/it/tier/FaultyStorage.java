package milena.it.tier;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** Kafka's {@code LocalTieredStorage}, which a test in the same JVM can stall or take away. */
public final class FaultyStorage implements RemoteStorageManager {
  /** The topics of the ranges that were fetched. */
  static final List<String> FETCHED = new CopyOnWriteArrayList<>();

  static final AtomicInteger REJECTED = new AtomicInteger();
  static volatile boolean isAway;

  /** Each call waits for this. */
  static volatile CompletableFuture<Void> stall = CompletableFuture.completedFuture(null);

  private final RemoteStorageManager local;

  public FaultyStorage() throws ClassNotFoundException {
    local =
        Utils.newInstance(
            "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
            RemoteStorageManager.class);
  }

  private RemoteStorageManager reach() throws RemoteStorageException {
    stall.join();
    if (isAway) {
      REJECTED.incrementAndGet();
      throw new RemoteStorageException("the store is away");
    }
    return local;
  }

  @Override
  public void configure(Map<String, ?> settings) {
    local.configure(settings);
  }

  @Override
  public Optional<CustomMetadata> copyLogSegmentData(
      RemoteLogSegmentMetadata segment, LogSegmentData files) throws RemoteStorageException {
    return reach().copyLogSegmentData(segment, files);
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int from)
      throws RemoteStorageException {
    return fetchLogSegment(segment, from, segment.segmentSizeInBytes() - 1);
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int from, int last)
      throws RemoteStorageException {
    FETCHED.add(segment.topicIdPartition().topic());
    return reach().fetchLogSegment(segment, from, last);
  }

  @Override
  public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type)
      throws RemoteStorageException {
    return reach().fetchIndex(segment, type);
  }

  @Override
  public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
    reach().deleteLogSegmentData(segment);
  }

  @Override
  public void close() throws IOException {
    local.close();
  }
}
