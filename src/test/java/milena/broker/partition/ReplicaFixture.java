package milena.broker.partition;

import static org.junit.Assert.assertEquals;

import akka.actor.typed.ActorRef;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.common.config.LogConfig;
import milena.log.LogSlice;
import milena.record.BatchBuilder;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import milena.testing.SeedRule;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Provides a node with real replica actors and logs. */
public abstract class ReplicaFixture extends JUnitSuite {
  static final LogConfig DEFAULT = LogConfig.DEFAULT;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  @Rule public final SeedRule seeds = new SeedRule();

  Replicas node;

  @Before
  public void start() throws IOException {
    node = new Replicas(folder.getRoot().toPath());
  }

  @After
  public void end() throws IOException {
    node.close();
  }

  /** A reader that has all committed records. */
  static final class Reader implements PartitionHandle.Watcher {
    @Override
    public void published(PartitionView view) {}

    @Override
    public void stopped() {}

    @Override
    public boolean awaitsCommits() {
      return true;
    }
  }

  static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void append(ActorRef<Command> leader, String key, int value) {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE)
            .append(node.nowMs.get(), key.getBytes(), (key + "=" + value).getBytes())
            .build();
    assertEquals(Errors.NONE, node.append(leader, 1, batch).await().error());
  }

  BecomeReplica become(milena.metadata.PartitionImage image, LogConfig config) {
    return new BecomeReplica("t", image, config, node.directory, false);
  }

  static List<String> values(PartitionView view, long from) throws IOException {
    List<String> values = new ArrayList<>();
    long next = from;
    try (RecordCursor records = new RecordCursor()) {
      while (next < view.highWatermark()) {
        try (LogSlice slice = view.log().read(next, view.highWatermark(), 1 << 20, true)) {
          ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
          slice.channel().read(bytes, slice.position());
          RecordBatches batches = new RecordBatches().wrap(bytes.flip());
          while (batches.next()) {
            records.start(batches.batch());
            while (records.next()) {
              values.add(new String(org.apache.kafka.common.utils.Utils.toArray(records.value())));
            }
            next = batches.batch().nextOffset();
          }
        }
      }
    }
    return values;
  }
}
