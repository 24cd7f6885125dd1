package milena.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import milena.log.KeyedLog;
import milena.log.segment.LogCipher;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** This benchmark encrypts one batch, including its nonce, key derivation and checksum. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class CipherBench {
  /** Bytes of the batch's only value. */
  @Param({"300", "1024", "16384", "1048576"})
  int bytes;

  private final LogCipher cipher =
      new LogCipher("bench", new Uuid(1, 1), () -> KeyedLog.BOTH, new SecureRandom()::nextBytes);
  private ByteBuffer plain;
  private RecordBatch stored;

  @Setup
  public void build() throws IOException {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE).append(TemporaryLog.NOW, null, new byte[bytes]).build();
    // A producer's batch lies in the direct buffer of its request.
    plain = ByteBuffer.allocateDirect(batch.remaining()).put(batch).flip();
    stored = RecordBatch.at(encrypt(), 0);
  }

  @Benchmark
  public ByteBuffer encrypt() throws IOException {
    return cipher.encrypt(plain, "shop-1");
  }

  @Benchmark
  public RecordBatch decrypt() throws IOException {
    return cipher.decrypt(stored);
  }
}
