package milena.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import milena.common.LibraryBridge.CodecSink;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;
import org.xerial.snappy.SnappyLoader;

/**
 * Loads the codecs that cannot work without a native library. Their loaders try once per JVM, and
 * report a failure as if the input were corrupt, so each codec is tested here before its first use.
 */
public final class NativeCodecs {
  private static final Map<CompressionType, Optional<String>> FAILURES =
      Map.of(
          CompressionType.SNAPPY, load(CompressionType.SNAPPY),
          CompressionType.ZSTD, load(CompressionType.ZSTD));

  private NativeCodecs() {}

  /** Returns why this codec is unavailable; empty if it works. */
  public static Optional<String> failureOf(CompressionType codec) {
    return FAILURES.getOrDefault(codec, Optional.empty());
  }

  /**
   * @throws CodecUnavailableException if the codec's library has not loaded
   */
  public static void require(CompressionType codec) {
    Optional<String> failure = failureOf(codec);
    if (failure.isPresent()) {
      throw new CodecUnavailableException(failure.get());
    }
  }

  private static Optional<String> load(CompressionType codec) {
    try {
      new CodecSink(ByteBuffer.allocate(64)).compress(Compression.of(codec).build()).close();
      if (codec == CompressionType.SNAPPY
          && System.getProperty(SnappyLoader.KEY_SNAPPY_LIB_PATH) == null) {
        // Snappy would delete its unpacked library only at an orderly exit of the JVM. With that
        // property set, this call would delete the operator's own library.
        Snappy.cleanUp();
      }
      return Optional.empty();
    } catch (IOException | KafkaException | LinkageError | SnappyError e) {
      return Optional.of("The native library for " + codec + " did not load: " + e.getMessage());
    }
  }
}
