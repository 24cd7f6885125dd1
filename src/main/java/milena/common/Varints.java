package milena.common;

import java.nio.ByteBuffer;

/**
 * Reads and writes the zigzag-encoded varints of Kafka's record format. An int has the same bytes
 * as the equal long. Reads and writes move the buffer's position.
 */
public final class Varints {
  private Varints() {}

  /** Returns the encoded size, from 1 to 10 bytes. */
  public static int sizeOf(long value) {
    return (70 - Long.numberOfLeadingZeros(zigzag(value) | 1)) / 7;
  }

  public static void write(long value, ByteBuffer to) {
    long rest = zigzag(value);
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      to.put((byte) (rest | 0x80));
    }
    to.put((byte) rest);
  }

  /**
   * @throws IllegalArgumentException if the number is longer than five bytes
   */
  public static int readInt(ByteBuffer from) {
    int bits = (int) readBits(from, 5);
    return (bits >>> 1) ^ -(bits & 1);
  }

  /**
   * @throws IllegalArgumentException if the number is longer than ten bytes
   */
  public static long readLong(ByteBuffer from) {
    long bits = readBits(from, 10);
    return (bits >>> 1) ^ -(bits & 1);
  }

  private static long readBits(ByteBuffer from, int bytesMax) {
    byte next = from.get();
    long bits = next & 0x7f;
    for (int read = 1; next < 0; read++) {
      if (read == bytesMax) {
        throw new IllegalArgumentException("A number is longer than " + bytesMax + " bytes");
      }
      next = from.get();
      bits |= (next & 0x7fL) << (7 * read);
    }
    return bits;
  }

  private static long zigzag(long value) {
    return (value << 1) ^ (value >> 63);
  }
}
