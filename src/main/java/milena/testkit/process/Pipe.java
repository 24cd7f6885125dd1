package milena.testkit.process;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Sends and receives messages on the pipe between a test's JVM and its child. Any thread may send;
 * one receives.
 *
 * <p>Java's serialization is safe here: both ends are the same release, and no other process can
 * write.
 */
final class Pipe {
  /** Marks the start of each message. Text output never contains this byte. */
  private static final int MARK = 0;

  private final DataInputStream in;
  private final DataOutputStream out;

  /** A call or its response. The body is read apart, so that a bad one fails only its call. */
  record Message(long callId, byte[] bytes) {
    Object body() {
      try (ObjectInputStream objects = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
        return objects.readObject();
      } catch (IOException | ClassNotFoundException e) {
        throw new IllegalStateException(
            "The nodes' process is of another release than the test kit", e);
      }
    }
  }

  /**
   * A call of a method, which is named with its types. The object with the id 0 is always there.
   */
  record Call(long objectId, String method, Object[] arguments) implements Serializable {}

  /** The response of a method that returns an object which stays in the child. */
  record Reference(long objectId) implements Serializable {}

  /** The response of a method that throws. */
  record Thrown(Throwable failure) implements Serializable {}

  /** Replaces an {@link Optional}, which isn't serializable. */
  private record Maybe(Object value) implements Serializable {
    private Object readResolve() {
      return Optional.ofNullable(value);
    }
  }

  Pipe(InputStream in, OutputStream out) {
    this.in = new DataInputStream(new BufferedInputStream(in));
    this.out = new DataOutputStream(new BufferedOutputStream(out));
  }

  /**
   * @throws IOException when the other end is gone
   * @throws UncheckedIOException when the body can't be serialized
   */
  void send(long callId, Object body) throws IOException {
    byte[] bytes = serialize(body);
    synchronized (out) {
      out.write(MARK);
      out.writeLong(callId);
      out.writeInt(bytes.length);
      out.write(bytes);
      out.flush();
    }
  }

  /**
   * Waits for the next message.
   *
   * @throws IOException when the other end is gone
   */
  Message receive() throws IOException {
    // The JVM and its agents print to standard output, too, as when it crashes.
    for (int next; (next = in.readUnsignedByte()) != MARK; ) {
      System.err.write(next);
    }
    long callId = in.readLong();
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return new Message(callId, bytes);
  }

  private static byte[] serialize(Object body) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream objects = new PortableObjects(bytes)) {
      objects.writeObject(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * Replaces the exceptions of libraries, which the other end may lack or have in another version.
   */
  private static final class PortableObjects extends ObjectOutputStream {
    PortableObjects(OutputStream out) throws IOException {
      super(out);
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object object) {
      if (object instanceof Optional<?> optional) {
        return new Maybe(optional.orElse(null));
      }
      String type = object.getClass().getName();
      if (!(object instanceof Throwable failure)
          || type.startsWith("java.")
          || type.equals("milena.node.CannotStart")) {
        return object;
      }
      Throwable portable = new RuntimeException(failure.toString(), failure.getCause());
      portable.setStackTrace(failure.getStackTrace());
      return portable;
    }
  }
}
