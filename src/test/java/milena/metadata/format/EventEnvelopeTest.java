package milena.metadata.format;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import milena.metadata.BrokerEvent.DegradationsReplaced;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.Degradation.Stage;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Releases 0.6 and 0.7 stored degradations in envelopes. */
public class EventEnvelopeTest extends JUnitSuite {
  private static final MetadataEvent DEGRADED =
      new DegradationsReplaced(
          3,
          Map.of(
              new Uuid(1, 2),
              new Degradation(Stage.PROBATION, Cause.DISK_FULL, 7, 2, List.of(1, 4))));

  @Test
  public void aStoredEnvelopeIsOpened() {
    String stored = "CwIOBgIAAAAAAAAAAAEAAAAAAAAAAhJQUk9CQVRJT04SRElTS19GVUxMDgQEAgg=";
    assertEquals(List.of(DEGRADED), reread(envelope("event/degradations-3", stored)));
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
