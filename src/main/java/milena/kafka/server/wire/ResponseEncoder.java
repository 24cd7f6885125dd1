package milena.kafka.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOutboundInvoker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.api.data.RecordsResponse;
import milena.kafka.api.data.RecordsSlice;
import milena.log.LogSlice;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.BaseRecords;

/**
 * Writes a response to the socket: one buffer, cut where the kernel sends a range of a segment
 * file. Short ranges are copied into the buffer, which is cheaper than a system call for each. So
 * are decrypted records.
 */
public final class ResponseEncoder {
  public static final int COPIED_BYTES_MAX = 64 << 10;

  /** Copies stay in memory until a slow client has read them, so a response has only so many. */
  public static final int COPIES_BYTES_MAX = 4 << 20;

  private ResponseEncoder() {}

  /**
   * Writes the response without flushing, and closes it even if writing fails.
   *
   * @return the bytes of memory that it takes until it has left
   * @throws ConnectionClosing if they would exceed {@code maxBytes}
   */
  public static int write(
      ChannelOutboundInvoker out,
      ByteBufAllocator allocator,
      ApiKeys api,
      short version,
      int correlationId,
      ApiMessage response,
      long maxBytes) {
    int bufferBytes;
    ObjectSerializationCache cache = new ObjectSerializationCache();
    ResponseWriter writer = null;
    try {
      MessageSizeAccumulator size = new MessageSizeAccumulator();
      response.addSize(size, cache, version);
      boolean tagged = api.responseHeaderVersion(version) > 0;
      int bytes = Integer.BYTES + (tagged ? 1 : 0) + size.totalSize();
      int copiedBytesMax = copiedBytesMax(bytes, response);
      bufferBytes = Integer.BYTES + inBuffer(bytes, response, copiedBytesMax);
      if (bufferBytes < 0 || bufferBytes > maxBytes) {
        throw new ConnectionClosing(
            "the response to its %s would take more than %d MiB"
                .formatted(api.name, maxBytes >> 20));
      }
      writer = new ResponseWriter(allocator.directBuffer(bufferBytes), bufferBytes, copiedBytesMax);
      writer.writeInt(bytes);
      writer.writeInt(correlationId);
      if (tagged) {
        writer.writeByte((byte) 0);
      }
      response.write(writer, cache, version);
    } catch (RuntimeException | Error e) {
      if (writer != null) {
        writer.release();
      }
      throw e;
    } finally {
      close(response);
    }
    writer.send(out);
    return bufferBytes;
  }

  /** Releases the files of a response. */
  public static void close(ApiMessage response) {
    if (response instanceof RecordsResponse reply) {
      reply.close();
    }
  }

  /** The longest range that is copied into a response of this size. */
  private static int copiedBytesMax(int bytes, ApiMessage response) {
    int copied = COPIED_BYTES_MAX;
    if (bytes > COPIES_BYTES_MAX && response instanceof RecordsResponse) {
      int withoutRecords = inBuffer(bytes, response, 0);
      while (inBuffer(bytes, response, copied) - withoutRecords > COPIES_BYTES_MAX) {
        copied /= 2;
      }
    }
    return copied;
  }

  private static int inBuffer(int bytes, ApiMessage response, int copiedBytesMax) {
    if (!(response instanceof RecordsResponse reply)) {
      return bytes;
    }
    int[] left = {bytes};
    reply.forEachRecords(
        records -> {
          if (records instanceof RecordsSlice ranged) {
            left[0] -= ranged.bytesOfParts(part -> !isCopied(part, copiedBytesMax));
          }
        });
    return left[0];
  }

  private static boolean isCopied(LogSlice part, int copiedBytesMax) {
    return part.sizeInBytes() <= copiedBytesMax || part.isInMemory();
  }

  /** Fills the buffer and remembers where the file ranges belong. */
  private static final class ResponseWriter extends ByteBufferAccessor {
    private final ByteBuf buffer;
    private final int copiedBytesMax;
    private final List<SliceRegion> regions = new ArrayList<>(1);
    private final List<Integer> cuts = new ArrayList<>(1);

    ResponseWriter(ByteBuf buffer, int bytes, int copiedBytesMax) {
      super(buffer.nioBuffer(0, bytes));
      this.buffer = buffer;
      this.copiedBytesMax = copiedBytesMax;
    }

    @Override
    public void writeRecords(BaseRecords records) {
      if (!(records instanceof RecordsSlice ranged)) {
        super.writeRecords(records);
        return;
      }
      for (LogSlice part = ranged.take(); part != null; part = ranged.take()) {
        if (isCopied(part, copiedBytesMax)) {
          copy(part);
        } else {
          cuts.add(buffer().position());
          regions.add(new SliceRegion(part));
        }
      }
    }

    private void copy(LogSlice slice) {
      ByteBuffer into = buffer();
      try (slice) {
        slice.read(0, into.limit(into.position() + slice.sizeInBytes()));
        into.limit(into.capacity());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void send(ChannelOutboundInvoker out) {
      buffer.writerIndex(buffer().position());
      int sent = 0;
      for (int i = 0; i < regions.size(); i++) {
        int cut = cuts.get(i);
        if (cut > sent) {
          out.write(buffer.retainedSlice(sent, cut - sent), out.voidPromise());
        }
        out.write(regions.get(i), out.voidPromise());
        sent = cut;
      }
      if (sent == 0) {
        out.write(buffer, out.voidPromise());
      } else if (sent < buffer.writerIndex()) {
        out.write(buffer.slice(sent, buffer.writerIndex() - sent), out.voidPromise());
      } else {
        buffer.release();
      }
    }

    void release() {
      regions.forEach(SliceRegion::release);
      buffer.release();
    }
  }
}
