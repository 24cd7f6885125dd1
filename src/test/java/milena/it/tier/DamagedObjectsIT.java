package milena.it.tier;

import static milena.it.tier.TieredTopic.bytes;
import static milena.it.tier.TieredTopic.offsets;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.List;
import java.util.function.LongUnaryOperator;
import milena.it.fixture.Await;
import milena.testing.FaultProxy.Fault;
import milena.testing.ShownMetrics;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.Test;
import org.junit.experimental.categories.Category;

/** No disk drops a segment whose remote object is truncated, is corrupt or can't be read back. */
@Category(Slow.class)
public class DamagedObjectsIT extends BehindFaultProxy {
  @Test
  public void truncatedObjectsAreUploadedAgainBeforeTheDisksDropTheirRecords() throws Exception {
    int damagedBefore = gauge(2, "milena_tier_damaged_segments_total");
    TieredTopic newLeader = uploaded();
    TieredTopic sameLeader = uploaded();
    truncate(newLeader, 0, size -> size / 3);
    truncate(newLeader, 1, size -> size - 1);
    truncate(sameLeader, 1, size -> size - 1);
    newLeader.place(1, 2);

    List<TieredTopic> topics = List.of(newLeader, sameLeader);
    for (TieredTopic topic : topics) {
      topic.set("local.retention.bytes", 1);
    }
    for (TieredTopic topic : topics) {
      Await.until("both disks drop it", () -> topic.firstOnDisk(1) + topic.firstOnDisk(2) >= 400);
      assertEquals(offsets(0, 250), topic.read());
    }
    assertEquals(2, gauge(1, "milena_tier_damaged_segments_total"));
    assertEquals(damagedBefore + 1, gauge(2, "milena_tier_damaged_segments_total"));
    awaitHealth();
  }

  @Test
  public void anObjectWithACorruptRecordIsUploadedAgainBeforeTheDisksDropIt() throws Exception {
    TieredTopic topic = uploaded();
    String key = objectsOf(topic).get(1);
    try (var object = new RandomAccessFile(server.bucket("logs").resolve(key).toFile(), "rw")) {
      object.seek(100);
      object.writeLong(0x0123456789abcdefL);
    }
    topic.set("local.retention.bytes", 1);
    Await.until("both disks drop it", () -> topic.firstOnDisk(1) + topic.firstOnDisk(2) >= 400);
    assertEquals(bytes(300), metric(2, "copybytes_total", topic));
    assertEquals(offsets(0, 250), topic.read());
    awaitHealth();
  }

  @Test
  public void withoutReadAccessNothingLeavesTheDisk() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, List.of(1), "local.retention.bytes", 1);
    proxy.spoil(Fault.DENIED, it -> it.isRead() && it.isOf(topic.name()));
    topic.write(0, 250);

    String line = awaitTold("answers 403 AccessDenied");
    assertTrue(line, line.contains("kms:Decrypt"));
    assertTrue(page(1, "/api/cluster").contains("uploads stalled"));
    assertEquals(0, topic.firstOnDisk(1));
    assertEquals(
        "the segment is not uploaded again and again",
        1,
        proxy.requests().stream()
            .filter(it -> it.isPut() && it.isOf(topic.name()) && it.isOfSegment())
            .count());

    proxy.heal();
    Await.until("the disk drops it", () -> topic.firstOnDisk(1) >= 200);
    assertEquals(offsets(0, 250), topic.read());
    awaitHealth();
  }

  private static TieredTopic uploaded() throws Exception {
    TieredTopic topic = TieredTopic.empty(cluster, List.of(2, 1));
    topic.write(0, 250);
    topic.awaitOffset(OffsetSpec.latestTiered(), 199);
    assertEquals(bytes(200), metric(2, "copybytes_total", topic));
    return topic;
  }

  private static void truncate(TieredTopic topic, int index, LongUnaryOperator size)
      throws IOException {
    String key = objectsOf(topic).get(index);
    try (var object = new RandomAccessFile(server.bucket("logs").resolve(key).toFile(), "rw")) {
      object.setLength(size.applyAsLong(object.length()));
    }
  }

  private static int gauge(int node, String name) throws Exception {
    return ShownMetrics.on(page(node, "/metrics")).getOrDefault(name, 0.0).intValue();
  }
}
