package milena.tiering.store.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import milena.log.producer.ProducerSnapshots;
import milena.log.producer.ProducerState;
import milena.log.segment.TransactionIndex;
import milena.record.AbortedTransaction;
import milena.tiering.core.KafkaIndexes;
import milena.tiering.core.SegmentTrailer;
import milena.tiering.core.SegmentTrailer.Mark;
import milena.tiering.core.TieredPartition;
import milena.tiering.store.StoreException;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/** Reads segments and their indexes from the storage plugin. This class is thread-safe. */
record SegmentReads(RunningPlugin<RemoteStorageManager> storage, SegmentCatalog catalog) {
  /** A segment with a larger index can't be read. Kafka's have 10 MiB at most by default. */
  private static final int INDEX_BYTES_MAX = 64 << 20;

  private static final int PIECE_BYTES = 128 << 10;

  /** Writes exactly this range to the file, and nothing after it has returned. */
  void read(RemoteLogSegmentMetadata segment, int position, int length, WritableByteChannel into)
      throws IOException {
    int written;
    try (Sink sink = new Sink(into)) {
      written =
          storage.call(
              length,
              () -> {},
              plugin -> {
                // The end is inclusive, and some plugins ignore it.
                try (var in = plugin.fetchLogSegment(segment, position, position + length - 1)) {
                  return sink.take(in, length);
                }
              });
    } catch (StoreException e) {
      throw isMissing(e) ? new StoreException.Missing(SegmentRecords.name(segment)) : e;
    }
    if (written < length) {
      throw tooShort(segment);
    }
  }

  /** Reads the last byte of the segment, and the two indexes that every reader needs. */
  void verify(RemoteLogSegmentMetadata segment) throws StoreException {
    int last = segment.segmentSizeInBytes() - 1;
    try {
      if (last >= 0 && storage.call(plugin -> byteAt(last, segment, plugin)) < 0) {
        throw tooShort(segment);
      }
    } catch (StoreException e) {
      throw isMissing(e) ? new StoreException.Missing(SegmentRecords.name(segment)) : e;
    }
    index(segment, IndexType.OFFSET);
    index(segment, IndexType.TIMESTAMP);
  }

  private static int byteAt(
      int position, RemoteLogSegmentMetadata segment, RemoteStorageManager plugin)
      throws IOException, RemoteStorageException {
    try (InputStream in = plugin.fetchLogSegment(segment, position, position)) {
      return in.read();
    }
  }

  private static StoreException tooShort(RemoteLogSegmentMetadata segment) {
    return new StoreException.Damaged(
        "it returns too few bytes of " + SegmentRecords.name(segment));
  }

  static boolean isMissing(StoreException failure) {
    return failure.getCause() instanceof RemoteResourceNotFoundException;
  }

  /**
   * Kafka notes an aborted transaction in the segment with its marker. So the search continues in
   * later segments, until none of this segment's transactions is open.
   */
  SegmentTrailer trailer(TieredPartition partition, RemoteLogSegmentMetadata segment)
      throws StoreException {
    List<Mark> marks =
        KafkaIndexes.marks(
            SegmentRecords.stored(segment),
            index(segment, IndexType.OFFSET),
            index(segment, IndexType.TIMESTAMP));
    long end = segment.endOffset() + 1;
    Set<AbortedTransaction> aborted = new LinkedHashSet<>();
    long upTo = end;
    for (var at = Optional.of(segment); at.isPresent(); at = catalog.holding(partition, upTo)) {
      boolean isStable = false;
      for (TransactionIndex.Entry each : aborted(at.get())) {
        if (each.firstOffset() < end && each.lastOffset() >= segment.startOffset()) {
          aborted.add(
              new AbortedTransaction(each.producerId(), each.firstOffset(), each.lastOffset()));
        }
        isStable |= each.lastStableOffset() >= end;
      }
      if (isStable || hasNoneOpenBelow(end, at.get())) {
        upTo = Long.MAX_VALUE;
        break;
      }
      upTo = at.get().endOffset() + 1;
    }
    return new SegmentTrailer(
        SegmentRecords.epochs(segment), new ArrayList<>(aborted), upTo, marks);
  }

  private List<TransactionIndex.Entry> aborted(RemoteLogSegmentMetadata segment)
      throws StoreException {
    try {
      return segment.isTxnIdxEmpty()
          ? List.of()
          : KafkaIndexes.aborted(index(segment, IndexType.TRANSACTION));
    } catch (StoreException.Missing none) {
      return List.of(); // Kafka before 4.0 didn't note whether there is one
    } catch (IllegalArgumentException e) {
      throw new StoreException(
          "the transaction index of " + SegmentRecords.name(segment) + " " + e.getMessage());
    }
  }

  private boolean hasNoneOpenBelow(long offset, RemoteLogSegmentMetadata segment)
      throws StoreException {
    try {
      List<ProducerState> atItsEnd =
          ProducerSnapshots.parse(index(segment, IndexType.PRODUCER_SNAPSHOT));
      return atItsEnd != null
          && atItsEnd.stream()
              .noneMatch(each -> each.txnStartOffset() >= 0 && each.txnStartOffset() < offset);
    } catch (StoreException.Missing unknown) {
      return false;
    }
  }

  private ByteBuffer index(RemoteLogSegmentMetadata segment, IndexType type) throws StoreException {
    String name = SegmentRecords.name(segment) + " (" + type + ")";
    byte[] bytes;
    try {
      bytes =
          storage.call(
              plugin -> {
                try (InputStream in = plugin.fetchIndex(segment, type)) {
                  return in.readNBytes(INDEX_BYTES_MAX + 1);
                }
              });
    } catch (StoreException e) {
      throw isMissing(e) ? new StoreException.Missing(name) : e;
    }
    if (bytes.length > INDEX_BYTES_MAX) {
      throw new StoreException("the index " + name + " is too large");
    }
    return ByteBuffer.wrap(bytes);
  }

  /** The caller's file, as the plugin's thread sees it. That thread may outlive the call. */
  private static final class Sink implements AutoCloseable {
    private final WritableByteChannel file;
    private boolean isOpen = true;
    private IOException failure;

    Sink(WritableByteChannel file) {
      this.file = file;
    }

    /** Returns how many bytes it has written. */
    int take(InputStream in, int length) throws IOException {
      byte[] piece = new byte[Math.min(length, PIECE_BYTES)];
      int written = 0;
      while (written < length) {
        int read = in.read(piece, 0, Math.min(piece.length, length - written));
        if (read < 0 || !write(ByteBuffer.wrap(piece, 0, read))) {
          break;
        }
        written += read;
      }
      return written;
    }

    private synchronized boolean write(ByteBuffer bytes) {
      try {
        while (isOpen && bytes.hasRemaining()) {
          file.write(bytes);
        }
      } catch (IOException e) {
        failure = e;
        isOpen = false;
      }
      return isOpen;
    }

    /**
     * @throws IOException if the file has failed, which is not remote storage's fault
     */
    @Override
    public synchronized void close() throws IOException {
      isOpen = false;
      if (failure != null) {
        throw failure;
      }
    }
  }
}
