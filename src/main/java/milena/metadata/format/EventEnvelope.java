package milena.metadata.format;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import milena.metadata.BrokerEvent.DegradationsReplaced;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Carries an event through releases that don't know its version. They reject a commit of a later
 * version, so an event that the controller writes without being asked would prevent a downgrade.
 *
 * <p>The envelope is a config resource that they count as one event, pass on to other nodes, and
 * keep in their snapshots. Bytes that they merely skipped would be lost there, and nodes with the
 * same event number would get different images. A snapshot keeps only the last envelope of each
 * name, so the event must replace all that earlier ones of that name have set.
 */
final class EventEnvelope {
  private static final String PREFIX = "event/";
  private static final String BYTES = "bytes";

  private EventEnvelope() {}

  /** Returns the event itself if it needs no envelope. */
  static MetadataEvent wrap(MetadataEvent event) {
    if (!(event instanceof DegradationsReplaced replaced)) {
      return event;
    }
    // Because the name ends with a number, backups omit it.
    String name = PREFIX + "degradations-" + replaced.brokerId();
    Layout.Output out = new Layout.Output();
    EventCodec.writeBare(out, List.of(event));
    return new ConfigsReplaced(
        new ConfigResource(ConfigResource.Type.UNKNOWN, name),
        Map.of(BYTES, Base64.getEncoder().encodeToString(out.toByteArray())));
  }

  /** Reverses {@link #wrap}. The envelope of a later release stays closed, and is carried along. */
  static MetadataEvent unwrap(MetadataEvent event) {
    if (!(event instanceof ConfigsReplaced envelope
        && envelope.resource().type() == ConfigResource.Type.UNKNOWN
        && envelope.resource().name().startsWith(PREFIX)
        && envelope.settings().containsKey(BYTES))) {
      return event;
    }
    byte[] bytes = Base64.getDecoder().decode(envelope.settings().get(BYTES));
    try {
      List<MetadataEvent> content = EventCodec.readBare(ByteBuffer.wrap(bytes));
      if (content.size() != 1) {
        throw new IllegalArgumentException("An envelope with " + content.size() + " events");
      }
      return content.get(0);
    } catch (LaterReleaseException e) {
      return event;
    }
  }
}
