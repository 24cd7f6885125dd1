package milena.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import milena.common.config.LogConfig;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.apache.kafka.common.InvalidRecordException;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Damaged batches, with checksums that fit, as a client may send them. */
public class BatchFuzzTest extends JUnitSuite {
  private static final long NOW = 1_700_000_000_000L;

  @Rule public final SeedRule seeds = new SeedRule();

  private List<byte[]> samples() {
    Random random = seeds.random();
    List<byte[]> samples = new ArrayList<>();
    for (var codec : Golden.CODECS) {
      samples.add(Fuzzer.copy(Golden.ours(codec, Golden.contents(random, 3, NOW))));
    }
    samples.add(Fuzzer.copy(new ControlRecord(true, 1).toBatch(7, (short) 0, NOW)));
    return samples;
  }

  private static ByteBuffer sealed(byte[] bytes) {
    ByteBuffer batch = ByteBuffer.wrap(bytes);
    if (bytes.length >= RecordBatch.HEADER_SIZE) {
      CRC32C crc = new CRC32C();
      crc.update(bytes, RecordBatch.ATTRIBUTES, bytes.length - RecordBatch.ATTRIBUTES);
      batch.putInt(RecordBatch.LENGTH, bytes.length - RecordBatch.LENGTH_OVERHEAD);
      batch.putInt(RecordBatch.CRC, (int) crc.getValue());
    }
    return batch;
  }

  @Test
  public void aBatchIsRejectedOrCanBeRead() {
    try (BatchValidator validator = new BatchValidator()) {
      new Fuzzer(seeds.random(), 10_000)
          .bytes(
              samples(),
              bytes -> {
                var origin = new AppendOrigin.Client(null);
                var outcome = validator.validate(sealed(bytes), LogConfig.DEFAULT, origin, NOW);
                if (outcome.isValid()) {
                  read(outcome.records());
                }
              });
    }
  }

  /** Followers, tools and the console read batches that no validator here has seen. */
  @Test
  public void readersSayThatRecordsAreInvalid() {
    new Fuzzer(seeds.random(), 10_000, InvalidRecordException.class)
        .bytes(samples(), bytes -> read(sealed(bytes)));
  }

  private static void read(ByteBuffer bytes) {
    RecordBatches batches = new RecordBatches().wrap(bytes);
    try (RecordCursor records = new RecordCursor()) {
      while (batches.next()) {
        if (batches.batch().isControl()) {
          ControlRecord.of(batches.batch());
        }
        records.start(batches.batch());
        while (records.next()) {
          records.key();
          records.value();
          records.headers();
        }
      }
    }
  }
}
