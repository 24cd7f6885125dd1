package milena.metadata.format;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import milena.metadata.BrokerEvent.DegradationsReplaced;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.Degradation.Stage;
import milena.metadata.FormatVersion;
import milena.metadata.HiddenConfig;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Degradations are events, but prevent no downgrade. */
public class EventEnvelopeTest extends JUnitSuite {
  private static final MetadataEvent DEGRADED =
      new DegradationsReplaced(
          3,
          Map.of(
              new Uuid(1, 2),
              new Degradation(Stage.PROBATION, Cause.DISK_FULL, 7, 2, List.of(1, 4))));

  @Test
  public void theEventKeepsItsStoredForm() {
    assertEquals(FormatVersion.WITH_DEGRADATION, FormatVersion.of(List.of(DEGRADED)));
    assertEquals(
        List.of(
            envelope(
                "event/degradations-3",
                "CwIOBgIAAAAAAAAAAAEAAAAAAAAAAhJQUk9CQVRJT04SRElTS19GVUxMDgQEAgg=")),
        EventCodec.readBare(ByteBuffer.wrap(EventCodec.encode(List.of(DEGRADED)))));
    assertTrue(HiddenConfig.named("event/degradations-3").isOfNodeOrPartition());
  }

  @Test
  public void commitsAndSnapshotsKeepTheOldestVersion() {
    assertEquals(FormatVersion.OLDEST, EventCodec.encode(List.of(DEGRADED))[0]);
    byte[] snapshot = ImageCodec.encode(ClusterImage.EMPTY.apply(DEGRADED));
    assertEquals("after the magic, the CRC and the sequence", FormatVersion.OLDEST, snapshot[9]);
  }

  @Test
  public void theSnapshotOfAReleaseThatOpensNoEnvelopeYieldsTheSameImage() {
    List<MetadataEvent> events =
        List.of(
            new DegradationsReplaced(1, Map.of(Degradation.DEMOTION, Degradation.NONE)),
            new DegradationsReplaced(3, Map.of(Degradation.DEMOTION, Degradation.NONE)),
            DEGRADED,
            new DegradationsReplaced(1, Map.of()));
    ClusterImage earlier =
        ClusterImage.EMPTY.applyAll(
            EventCodec.readBare(ByteBuffer.wrap(EventCodec.encode(events))));

    assertEquals(Map.of(), earlier.degradations());
    assertEquals(
        ClusterImage.EMPTY.applyAll(events), ImageCodec.decode(ImageCodec.encode(earlier)));
  }

  @Test
  public void theEnvelopeOfALaterReleaseIsKept() {
    MetadataEvent later = envelope("event/later", base64(FormatVersion.LATEST + 1, 2, 99));
    assertEquals(List.of(later), reread(later));
  }

  @Test
  public void anotherConfigWithTheSameEntryIsNoEnvelope() {
    MetadataEvent keyNamedBytes = envelope("key-names", "?");
    assertEquals(List.of(keyNamedBytes), reread(keyNamedBytes));
  }

  @Test
  public void aDamagedEnvelopeIsRejected() {
    for (String text : List.of("?", "", base64(11, 0), base64(11, 2, 14))) {
      Assert.assertThrows(
          IllegalArgumentException.class, () -> reread(envelope("event/degradations-3", text)));
    }
  }

  private static List<MetadataEvent> reread(MetadataEvent event) {
    return EventCodec.decode(ByteBuffer.wrap(EventCodec.encode(List.of(event))));
  }

  private static MetadataEvent envelope(String name, String text) {
    return new ConfigsReplaced(
        new ConfigResource(ConfigResource.Type.UNKNOWN, name), Map.of("bytes", text));
  }

  private static String base64(int... values) {
    byte[] bytes = new byte[values.length];
    for (int i = 0; i < values.length; i++) {
      bytes[i] = (byte) values[i];
    }
    return Base64.getEncoder().encodeToString(bytes);
  }
}
