package milena.broker.raft;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.format.EventCodec;
import milena.metadata.format.LaterReleaseException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Encodes one entry of the Raft log, with the events of one command.
 *
 * <pre>
 *   format = 1 (1 byte) | writer's term (8 bytes) | number of the first event (8 bytes) | events
 * </pre>
 *
 * Every node checks both numbers before it applies the entry. An entry is valid if it was logged in
 * its writer's term and its events are the next ones.
 */
record LogEntry(long term, long firstSequence, List<MetadataEvent> events) {
  private static final byte FORMAT = 1;
  private static final int HEAD_BYTES = 17;

  ByteString encode() {
    byte[] encoded = EventCodec.encode(events);
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + encoded.length);
    bytes.put(FORMAT).putLong(term).putLong(firstSequence).put(encoded).flip();
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  static LogEntry decode(LogEntryProto logged) {
    ByteBuffer bytes = logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
    byte format = bytes.get();
    if (format != FORMAT) {
      throw new LaterReleaseException("entry format " + format);
    }
    return new LogEntry(bytes.getLong(), bytes.getLong(), EventCodec.decode(bytes));
  }

  /** The entry that Ratis has logged, if it is valid after this image. */
  static Optional<LogEntry> after(ClusterImage image, LogEntryProto logged) {
    LogEntry entry = decode(logged);
    boolean isValid =
        entry.term == logged.getTerm() && entry.firstSequence == image.lastSequence() + 1;
    return isValid ? Optional.of(entry) : Optional.empty();
  }
}
