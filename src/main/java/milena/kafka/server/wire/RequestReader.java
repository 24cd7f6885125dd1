package milena.kafka.server.wire;

import io.netty.buffer.ByteBuf;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import milena.common.ClientText;
import milena.common.MessageLimits;
import milena.kafka.api.ApiSpec;
import milena.kafka.server.limits.RequestBudget;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Parses a request, and estimates the heap that serving it takes: an entry of one byte becomes
 * objects of hundreds. It stops before it makes the objects that exceed the limit.
 */
public final class RequestReader extends ByteBufferAccessor {
  /** Every header begins with API key, API version and correlation id. */
  public static final int HEADER_BYTES_MIN = 8;

  /** An entry of a list or a tagged field: its objects, its handler's and those of its response. */
  static final int ENTRY_BYTES = 512;

  /** Texts and byte arrays are copied into responses, records and messages. */
  private static final int COPIES = 4;

  /**
   * Room for a member's longest names, which {@link RequestBudget} counts anyway. Thousands of
   * joins may wait for each other, and none may wait for the heap.
   */
  private static final int FREE_TEXT_BYTES = 8 * ClientText.NAME_CHARS_MAX;

  /** Each entry may get copies of a name before it, as each partition does of its topic's. */
  private static final int COPIES_PER_ENTRY = 2;

  /** Kafka's keyed lists take the square of their length to grow if their keys are dense. */
  public static final int KEYED_ENTRIES_MAX = 32_768;

  /** Keyed lists also take quadratic time to parse if their keys are equal. */
  private static final long CPU_MS_MAX = 1_000;

  private static final int READS_PER_CHECK = 4096;

  /** The request is well-formed so far, but costs too much. */
  public static final class TooLarge extends RuntimeException {
    TooLarge(String message) {
      super(message, null, false, false);
    }
  }

  private final long heapBytesMax;
  private int entriesMax = MessageLimits.LIST_ENTRIES_MAX;
  private long heapBytes;
  private int freeTextBytes = FREE_TEXT_BYTES;
  private int longestChars;
  private int lastCount;
  private int reads;
  private long begunCpuNanos;

  public RequestReader(ByteBuffer buffer, long heapBytesMax) {
    super(buffer);
    this.heapBytesMax = heapBytesMax;
  }

  /** The API of the frame at this index; null if its key is unknown, or it is too short for one. */
  public static ApiKeys api(ByteBuf buffer, int index, int bytes) {
    short key = bytes < HEADER_BYTES_MIN ? -1 : buffer.getShort(index);
    return ApiKeys.hasId(key) ? ApiKeys.forId(key) : null;
  }

  public long heapBytes() {
    return heapBytes;
  }

  /** Reads the header, and stays before the message. */
  public RequestHeaderData header(ApiSpec api, short version) {
    if (api.lists() == ApiSpec.Lists.KEYED) {
      entriesMax = KEYED_ENTRIES_MAX;
    }
    RequestHeaderData header = new RequestHeaderData(this, api.key().requestHeaderVersion(version));
    if (hasLongText()) {
      throw new TooLarge(
          "its client id has %d characters, but a name may have %d"
              .formatted(longestChars, ClientText.NAME_CHARS_MAX));
    }
    longestChars = 0;
    return header;
  }

  /** Whether the message has a text that is too long for a name. */
  public boolean hasLongText() {
    return longestChars > ClientText.NAME_CHARS_MAX;
  }

  /**
   * Counts more heap for the request.
   *
   * @throws TooLarge beyond the limit
   */
  public void count(long bytes) {
    heapBytes += bytes;
    if (heapBytes > heapBytesMax) {
      throw new TooLarge(
          "its lists and names would take more than %d MiB of the heap"
              .formatted(heapBytesMax >> 20));
    }
  }

  /**
   * The generated classes call this right after they have read a list's length. From Kafka 4.4 on,
   * they also do for the number of tagged fields, which then counts as a list with one entry less.
   */
  @Override
  public int remaining() {
    int remaining = super.remaining();
    if (lastCount > 0 && lastCount <= remaining) { // a longer list is malformed
      if (lastCount > entriesMax) {
        throw new TooLarge("it has a list of more than " + entriesMax + " entries");
      }
      count(lastCount * (ENTRY_BYTES + (long) COPIES_PER_ENTRY * longestChars));
    }
    return remaining;
  }

  @Override
  public int readInt() {
    checkTime();
    lastCount = super.readInt();
    return lastCount;
  }

  @Override
  public int readUnsignedVarint() {
    checkTime();
    int value = super.readUnsignedVarint();
    lastCount = value - 1;
    return value;
  }

  @Override
  public byte[] readArray(int size) {
    checkTime();
    if (size <= super.remaining()) {
      int free = Math.min(size, freeTextBytes);
      freeTextBytes -= free;
      count((long) COPIES * (size - free));
    }
    return super.readArray(size);
  }

  @Override
  public String readString(int length) {
    String text = super.readString(length);
    longestChars = Math.max(longestChars, text.length());
    return text;
  }

  @Override
  public List<RawTaggedField> readUnknownTaggedField(List<RawTaggedField> read, int tag, int size) {
    if (read != null && read.size() >= MessageLimits.TAGGED_FIELDS_MAX) {
      throw new TooLarge("it has more than " + MessageLimits.TAGGED_FIELDS_MAX + " tagged fields");
    }
    count(ENTRY_BYTES);
    return super.readUnknownTaggedField(read, tag, size);
  }

  /** Measures the thread's CPU time, so that a busy machine fails no request. */
  private void checkTime() {
    if (++reads % READS_PER_CHECK == 0) {
      long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
      if (reads == READS_PER_CHECK) {
        begunCpuNanos = nanos;
      } else if (TimeUnit.NANOSECONDS.toMillis(nanos - begunCpuNanos) > CPU_MS_MAX) {
        throw new TooLarge("reading it takes more than " + CPU_MS_MAX + " ms");
      }
    }
  }
}
