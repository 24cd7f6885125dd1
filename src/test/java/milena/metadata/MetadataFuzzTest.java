package milena.metadata;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import milena.metadata.format.EventCodec;
import milena.metadata.format.ImageCodec;
import milena.metadata.format.LaterReleaseException;
import milena.metadata.kafka.KafkaCluster;
import milena.record.BatchBuilder;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import org.apache.kafka.common.compress.Compression;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Damaged metadata, ours and Kafka's, is refused with the declared exceptions. */
public class MetadataFuzzTest extends JUnitSuite {
  private static final int CHECKSUM_AT = 4;
  private static final int CHECKED_FROM = 8;

  @Rule public final SeedRule seeds = new SeedRule();

  private Fuzzer fuzzer(int rounds) {
    return new Fuzzer(
        seeds.random(), rounds, IllegalArgumentException.class, LaterReleaseException.class);
  }

  @Test
  public void eventsAndImages() {
    EventWalk walk = new EventWalk(seeds.random());
    List<byte[]> events = new ArrayList<>();
    List<byte[]> images = new ArrayList<>();
    ClusterImage image = ClusterImage.EMPTY;
    for (int i = 0; i < 200; i++) {
      MetadataEvent event = walk.next(image);
      image = image.apply(event);
      events.add(EventCodec.encode(List.of(event)));
      images.add(ImageCodec.encode(image));
    }
    fuzzer(20_000).bytes(events, bytes -> EventCodec.decode(ByteBuffer.wrap(bytes)));
    fuzzer(3_000).bytes(images, bytes -> ImageCodec.decode(sealed(bytes)));
  }

  private static byte[] sealed(byte[] image) {
    if (image.length >= CHECKED_FROM) {
      CRC32C crc = new CRC32C();
      crc.update(image, CHECKED_FROM, image.length - CHECKED_FROM);
      ByteBuffer.wrap(image).putInt(CHECKSUM_AT, (int) crc.getValue());
    }
    return image;
  }

  /** One more record, a damaged one, follows a log of Kafka's. */
  @Test
  public void kafkasRecords() throws Exception {
    byte[] log;
    try (InputStream file = KafkaCluster.class.getResourceAsStream("records.log")) {
      log = file.readAllBytes();
    }
    List<byte[]> values = new ArrayList<>();
    RecordBatches batches = new RecordBatches().wrap(ByteBuffer.wrap(log));
    try (RecordCursor records = new RecordCursor()) {
      while (batches.next()) {
        for (records.start(batches.batch()); records.next(); ) {
          values.add(Fuzzer.copy(records.value()));
        }
      }
    }
    fuzzer(3_000)
        .bytes(
            values,
            value -> {
              KafkaCluster cluster = new KafkaCluster();
              cluster.readLog(ByteBuffer.wrap(log));
              BatchBuilder last = new BatchBuilder(Compression.NONE);
              cluster.readLog(
                  last.baseOffset(cluster.end().offset()).append(0, null, value).build());
              cluster.founding("cluster");
            });
  }
}
