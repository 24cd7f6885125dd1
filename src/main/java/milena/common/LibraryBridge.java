package milena.common;

import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Calls the methods whose names or types differ between kafka-clients 4.3 and 4.4. A compiled call
 * would link with only one of them, so these are found by name when the class is first used.
 * Startup and uncompressed batches don't need this class.
 */
public final class LibraryBridge {
  // Kafka 4.4 has moved BufferSupplier and ByteBufferOutputStream, which the codecs take.
  private static final Method WRAP_INPUT = method(Compression.class, "wrapForInput");
  private static final Method WRAP_OUTPUT = method(Compression.class, "wrapForOutput");
  private static final Method NEW_BUFFERS = method(WRAP_INPUT.getParameterTypes()[2], "create");
  private static final Class<?> SINK = WRAP_OUTPUT.getParameterTypes()[0];
  private static final Constructor<?> NEW_SINK = sinkConstructor();
  private static final Method SINK_BUFFER = method(SINK, "buffer");

  // Kafka 4.4 renamed this field.
  private static final Method GENERATION =
      method(TxnOffsetCommitRequestData.class, "generationIdOrMemberEpoch", "generationId");
  private static final Method SET_GENERATION =
      method(TxnOffsetCommitRequestData.class, "setGenerationIdOrMemberEpoch", "setGenerationId");

  // Kafka 4.4 changed this list to a keyed collection.
  private static final Method PRODUCERS_TOPICS =
      method(DescribeProducersRequestData.class, "topics");

  private LibraryBridge() {}

  /** Holds buffers that codecs reuse between batches. It is not thread-safe. */
  public static final class CodecBuffers {
    private final Object supplier = call(NEW_BUFFERS, null);

    /** The uncompressed records of a batch. Closing the stream gives its buffers back. */
    public InputStream decompress(Compression codec, ByteBuffer records) {
      return (InputStream) call(WRAP_INPUT, codec, records, RecordBatch.MAGIC_VALUE_V2, supplier);
    }
  }

  /** Collects a codec's output, starting at a buffer's position. It is not thread-safe. */
  public static final class CodecSink {
    private final Object stream;

    public CodecSink(ByteBuffer first) {
      try {
        stream = NEW_SINK.newInstance(first);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    /** A stream that compresses the records of a batch into this sink. */
    public OutputStream compress(Compression codec) {
      return (OutputStream) call(WRAP_OUTPUT, codec, stream, RecordBatch.MAGIC_VALUE_V2);
    }

    /** The first buffer, or its larger copy. Its position is the end of the output so far. */
    public ByteBuffer buffer() {
      return (ByteBuffer) call(SINK_BUFFER, stream);
    }
  }

  /** The generation of a classic member, or the epoch of any other. */
  public static int generation(TxnOffsetCommitRequestData request) {
    return (int) call(GENERATION, request);
  }

  public static TxnOffsetCommitRequestData withGeneration(
      TxnOffsetCommitRequestData request, int generation) {
    return (TxnOffsetCommitRequestData) call(SET_GENERATION, request, generation);
  }

  /** The request's own list, so that changes to it change the request. */
  @SuppressWarnings("unchecked") // Both libraries have such a collection.
  public static Collection<TopicRequest> topics(DescribeProducersRequestData request) {
    return (Collection<TopicRequest>) call(PRODUCERS_TOPICS, request);
  }

  private static Method method(Class<?> type, String... names) {
    for (Method method : type.getMethods()) {
      if (List.of(names).contains(method.getName())) {
        return method;
      }
    }
    throw new NoSuchMethodError(type.getName() + "." + names[0]);
  }

  private static Constructor<?> sinkConstructor() {
    try {
      return SINK.getConstructor(ByteBuffer.class);
    } catch (NoSuchMethodException e) {
      throw new NoSuchMethodError(e.getMessage());
    }
  }

  /** Throws what the method throws. None of them has checked exceptions. */
  private static Object call(Method method, Object target, Object... arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) e.getCause();
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
