package milena.upgrade;

import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import milena.group.record.GroupRecords;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import milena.share.state.ShareStateRecords;
import milena.testing.Fuzzer;
import milena.testing.SeedRule;
import milena.transaction.TransactionRecords;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Damages the coordinators' records that a release has stored. */
public class StoredRecordsFuzzTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void groups() throws IOException {
    fuzz("__consumer_offsets", GroupRecords::read);
  }

  @Test
  public void transactions() throws IOException {
    fuzz("__transaction_state", TransactionRecords::read);
  }

  @Test
  public void shareStates() throws IOException {
    fuzz("__share_group_state", ShareStateRecords::read);
  }

  private void fuzz(String topic, BiConsumer<ByteBuffer, ByteBuffer> parser) throws IOException {
    Fuzzer fuzzer = new Fuzzer(seeds.random(), 500, RuntimeException.class);
    int count = 0;
    try (var zip = new ZipInputStream(getClass().getResourceAsStream("0.2/1-stop.zip"));
        RecordCursor records = new RecordCursor()) {
      for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
        if (file.getName().contains(topic) && file.getName().endsWith(".log")) {
          RecordBatches batches = new RecordBatches().wrap(ByteBuffer.wrap(zip.readAllBytes()));
          while (batches.next()) {
            for (records.start(batches.batch()); records.next(); count++) {
              fuzzer.record(records.key(), records.value(), parser);
            }
          }
        }
      }
    }
    assertTrue(count > 0);
  }
}
