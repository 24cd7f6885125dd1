package milena.metadata.kafka;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.OffsetAndEpoch;
import milena.metadata.ClusterImage;
import milena.metadata.DelegationToken;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import milena.metadata.decision.FeatureLevels;
import milena.record.RecordBatch;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Reads {@code records.log}, which {@code Records.java} beside it has written with Kafka. */
public class KafkaClusterTest extends JUnitSuite {
  private static final Uuid DISK_1 = new Uuid(7, 1);
  private static final Uuid DISK_2 = new Uuid(7, 2);

  @Test
  public void everyKindOfRecordIsUnderstood() throws Exception {
    KafkaCluster cluster = new KafkaCluster();
    cluster.readLog(records());
    assertEquals(new OffsetAndEpoch(36, 3), cluster.end());
    ClusterImage image = image(cluster);

    assertEquals("the-cluster", image.clusterId().orElseThrow());
    assertEquals(Set.of("orders"), image.topicIds().keySet());
    assertEquals(4000, image.nextProducerId());
    assertEquals(1, FeatureLevels.transactionVersion(image));
    assertEquals(
        List.of(
            new PartitionImage(
                List.of(1, 2),
                List.of(DISK_1, DISK_2),
                List.of(2),
                List.of(1),
                2,
                -1,
                1,
                1,
                Reassignment.NONE),
            new PartitionImage(
                List.of(2, 1),
                List.of(DISK_2, DISK_1),
                List.of(),
                List.of(1),
                2,
                -1,
                5,
                9,
                Reassignment.NONE)),
        image.topic(new Uuid(1, 1)).partitions());
    assertEquals(
        Map.of("retention.ms", "5"),
        image.config(new ConfigResource(ConfigResource.Type.TOPIC, "orders")));
    assertEquals(
        Map.of("log.retention.ms", "7"),
        image.config(new ConfigResource(ConfigResource.Type.BROKER, "")));

    assertEquals(
        List.of("User:ann"),
        image.security().acls().find(AclBindingFilter.ANY).stream()
            .map(rule -> rule.entry().principal())
            .toList());
    assertEquals(Set.of("ann"), image.security().scramUsers().keySet());
    assertEquals(
        4096,
        image
            .security()
            .scramKeys("ann")
            .get(ScramMechanism.SCRAM_SHA_512)
            .credential()
            .iterations());
    Map<String, String> entity = new HashMap<>(Map.of("user", "ann"));
    entity.put("client-id", null);
    assertEquals(
        Map.of(new ClientQuotaEntity(entity), Map.of("producer_byte_rate", 1024.0)),
        image.security().quotas());
    assertEquals(
        Map.of(
            "kept",
            new DelegationToken("kept", "User:ann", "User:bob", List.of("User:eve"), 10, 20, 30)),
        image.security().tokens());
  }

  @Test
  public void theLogGoesOnWhereTheSnapshotEnds() throws Exception {
    KafkaCluster cluster = new KafkaCluster();
    cluster.readSnapshot(records(), new OffsetAndEpoch(36, 3));
    cluster.readLog(records());
    assertEquals(new OffsetAndEpoch(36, 3), cluster.end());
    assertEquals(1, image(cluster).topics().size());
  }

  @Test
  public void whatCannotBeReadIsSaid() throws Exception {
    ByteBuffer damaged = records();
    damaged.put(500, (byte) (damaged.get(500) + 1));
    rejects(damaged, "is damaged");
    rejects(records().limit(700), "no whole batch");
    ByteBuffer later = records();
    int type = RecordBatch.HEADER_SIZE + 7; // after the record's own header and the frame's version
    assertEquals(23, later.get(type));
    later.put(type, (byte) 99);
    later.putInt(RecordBatch.CRC, (int) RecordBatch.at(later, 0).computeCrc());
    rejects(later, "Records of type 99 are from a later version of Kafka");
  }

  @Test
  public void kafka44IsTheLastThatIsTakenOver() {
    KafkaCluster cluster = new KafkaCluster();
    byte[] controller3Unregistered = {1, 29, 0, 0, 0, 0, 3, 0};
    cluster.readSnapshot(batch(controller3Unregistered), new OffsetAndEpoch(0, 0));
    cluster.readSnapshot(batch(metadataVersion(33)), new OffsetAndEpoch(0, 0));
    assertEquals(33, FeatureLevels.metadataVersion(image(cluster)));
    cluster.readSnapshot(batch(metadataVersion(34)), new OffsetAndEpoch(0, 0));
    String said =
        Assert.assertThrows(IllegalArgumentException.class, () -> image(cluster)).getMessage();
    assertTrue(said, said.contains("after 4.4"));
  }

  private static byte[] metadataVersion(int level) {
    byte[] name = "metadata.version".getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(name.length + 7)
        .put(new byte[] {1, 12, 0, (byte) (name.length + 1)})
        .put(name)
        .putShort((short) level)
        .array();
  }

  private static ByteBuffer batch(byte[] value) {
    return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value)).buffer();
  }

  private static void rejects(ByteBuffer log, String why) {
    String said =
        Assert.assertThrows(IllegalArgumentException.class, () -> new KafkaCluster().readLog(log))
            .getMessage();
    assertTrue(said, said.contains(why));
  }

  private static ClusterImage image(KafkaCluster cluster) {
    ClusterImage image = ClusterImage.EMPTY;
    for (MetadataEvent event : cluster.founding("the-cluster")) {
      image = image.apply(event);
    }
    return image;
  }

  private static ByteBuffer records() throws Exception {
    try (InputStream file = KafkaClusterTest.class.getResourceAsStream("records.log")) {
      return ByteBuffer.wrap(file.readAllBytes());
    }
  }
}
