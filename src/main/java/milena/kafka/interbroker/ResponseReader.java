package milena.kafka.interbroker;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import milena.broker.partition.ResponseMemory;

/**
 * Cuts a connection's stream into responses. Only one response is awaited at a time, so the socket
 * reads it straight into the memory from which the logs are written. That memory is used again if
 * it is released before the next response; otherwise the garbage collector frees it.
 *
 * <p>Owned by one connection, on its event loop; memory is released on any thread.
 */
final class ResponseReader {
  private static final int FIRST_BYTES = 64 << 10;

  /** A response without its length, and the memory that holds it. */
  record Frame(ByteBuffer bytes, ResponseMemory memory) {}

  private final AtomicReference<ByteBuffer> spare = new AtomicReference<>();

  /** The received part of a response, with its length; null between responses. */
  private ByteBuf partial;

  /** The memory of {@link #partial}. */
  private ByteBuffer memory;

  /** The buffer for the next bytes from the socket. */
  ByteBuf room() {
    if (partial == null) {
      ByteBuffer unused = spare.getAndSet(null);
      place(unused == null ? ByteBuffer.allocateDirect(FIRST_BYTES) : unused);
    }
    return partial;
  }

  /** Copies as many bytes into the {@link #room} as there is room for. */
  void copy(ByteBuf bytes) {
    ByteBuf into = room();
    into.writeBytes(bytes, Math.min(into.writableBytes(), bytes.readableBytes()));
  }

  private void place(ByteBuffer in) {
    memory = in;
    partial = Unpooled.wrappedBuffer(in.duplicate().clear()).clear();
  }

  /**
   * Takes the response from the {@link #room}.
   *
   * @return null while it is incomplete
   * @throws IOException if the bytes can't be a single response
   */
  Frame next() throws IOException {
    if (partial.readableBytes() < Integer.BYTES) {
      return null;
    }
    int length = partial.getInt(0);
    long bytes = (long) Integer.BYTES + length;
    if (length < 0 || bytes > Integer.MAX_VALUE || partial.readableBytes() > bytes) {
      throw new IOException(
          "Received " + partial.readableBytes() + " bytes for a response of " + length);
    }
    if (partial.readableBytes() < bytes) {
      if (!partial.isWritable()) {
        grow((int) bytes);
      }
      return null;
    }
    ByteBuffer whole = memory;
    partial = null;
    memory = null;
    return new Frame(
        whole.duplicate().limit((int) bytes).position(Integer.BYTES).slice(),
        new ResponseMemory(() -> spare.set(whole)));
  }

  /** Doubles the buffer. The announced length alone is no reason to allocate more. */
  private void grow(int wholeBytes) {
    ByteBuf before = partial;
    place(ByteBuffer.allocateDirect((int) Math.min(wholeBytes, 2L * before.capacity())));
    partial.writeBytes(before);
  }
}
