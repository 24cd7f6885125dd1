package milena.streams.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import milena.record.BatchBuilder;
import milena.testing.SeedRule;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ChunkHeadTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void aHeadAndTheRestOfItsChunkHaveTheChunksRecords() {
    Random random = new Random(seeds.seed());
    int heads = 0;
    for (int i = 0; i < 300; i++) {
      Chunk whole = chunk(random);
      int maxBytes = random.nextInt(3_000);
      Optional<ChunkHead> head = ChunkHead.of(whole, maxBytes);
      if (head.isPresent()) {
        heads++;
        List<List<Object>> parts = read(head.get().chunk());
        parts.addAll(read(whole.from(head.get().nextOffset())));
        assertEquals(read(whole), parts);
        assertTrue(head.get().chunk().records().capacity() <= maxBytes);
      }
    }
    assertTrue("most chunks have a head: " + heads, heads > 200);
  }

  /** Has gaps, as after compaction, both timestamp types, and several leader epochs. */
  private static Chunk chunk(Random random) {
    ByteBuffer records = ByteBuffer.allocate(1 << 16);
    long offset = 0;
    for (int epoch = 0; epoch < 4; epoch++) {
      Compression codec = random.nextBoolean() ? Compression.NONE : Compression.lz4().build();
      BatchBuilder batch = new BatchBuilder(codec).baseOffset(offset).leaderEpoch(epoch);
      if (random.nextBoolean()) {
        batch.appendTime(random.nextInt(1_000));
      }
      for (int i = random.nextInt(8); i >= 0; i--) {
        Header[] headers = new Header[random.nextInt(2)];
        Arrays.fill(headers, new RecordHeader("h", new byte[] {(byte) i}));
        batch.append(offset, random.nextInt(1_000), bytes(random), bytes(random), headers);
        offset += 1 + random.nextInt(2);
      }
      records.put(batch.build());
    }
    return new Chunk(new TopicPartition("t", 0), random.nextInt(4), records.flip(), List.of());
  }

  private static ByteBuffer bytes(Random random) {
    byte[] bytes = new byte[random.nextInt(60)];
    random.nextBytes(bytes);
    return random.nextInt(5) == 0 ? null : ByteBuffer.wrap(bytes);
  }

  private static List<List<Object>> read(Chunk chunk) {
    List<List<Object>> records = new ArrayList<>();
    try (ChunkReader reader = new ChunkReader(true)) {
      for (reader.start(chunk); reader.next(); ) {
        records.add(
            Arrays.asList(
                reader.offset(),
                reader.timestamp(),
                reader.timestampType(),
                reader.leaderEpoch(),
                reader.key(),
                reader.value(),
                List.of(reader.headers())));
      }
    }
    return records;
  }
}
