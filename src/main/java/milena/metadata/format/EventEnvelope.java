package milena.metadata.format;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.MetadataEvent;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reads the events that releases 0.6 and 0.7 stored inside a config resource, so that release 0.5
 * could carry them along.
 */
final class EventEnvelope {
  private static final String PREFIX = "event/";
  private static final String BYTES = "bytes";

  private EventEnvelope() {}

  /** Returns the event itself if it is no envelope. */
  static MetadataEvent unwrap(MetadataEvent event) {
    if (!(event instanceof ConfigsReplaced envelope
        && envelope.resource().type() == ConfigResource.Type.UNKNOWN
        && envelope.resource().name().startsWith(PREFIX)
        && envelope.settings().containsKey(BYTES))) {
      return event;
    }
    byte[] bytes = Base64.getDecoder().decode(envelope.settings().get(BYTES));
    List<MetadataEvent> content = EventCodec.readBare(ByteBuffer.wrap(bytes));
    if (content.size() != 1) {
      throw new IllegalArgumentException("An envelope with " + content.size() + " events");
    }
    return content.get(0);
  }
}
