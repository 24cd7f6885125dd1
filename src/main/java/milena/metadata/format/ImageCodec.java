package milena.metadata.format;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import milena.common.Varints;
import milena.metadata.BrokerEvent;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.MemberEvent;
import milena.metadata.MembershipImage;
import milena.metadata.MetadataEvent;
import milena.metadata.Removals;
import milena.metadata.SecurityEvent;
import milena.metadata.SecurityImage;
import milena.metadata.TopicEvent;
import milena.metadata.TopicImage;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Defines the binary format of an image: the shortest list of events that creates it, and the
 * number of its last event.
 *
 * <pre>
 *   "MLNA" | CRC-32C of all that follows (4 bytes) | last sequence | events, see {@link EventCodec}
 * </pre>
 */
public final class ImageCodec {
  private static final int MAGIC = 0x4D4C4E41;
  private static final int HEAD_BYTES = 8;

  private ImageCodec() {}

  public static byte[] encode(ClusterImage image) {
    Layout.Output out = new Layout.Output();
    Layout.LONG.write(out, 0L);
    Layout.VARLONG.write(out, image.lastSequence());
    EventCodec.write(out, allEvents(Removals.stored(image)));
    byte[] bytes = out.toByteArray();
    ByteBuffer.wrap(bytes).putInt(MAGIC).putInt(checksum(bytes));
    return bytes;
  }

  /**
   * @throws LaterReleaseException when only a later release can read them
   * @throws IllegalArgumentException when the bytes are damaged
   */
  public static ClusterImage decode(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    if (bytes.length < HEAD_BYTES || buffer.getInt() != MAGIC) {
      throw new IllegalArgumentException("The data is not a metadata snapshot");
    }
    if (buffer.getInt() != checksum(bytes)) {
      throw new IllegalArgumentException("The metadata snapshot is damaged");
    }
    try {
      long lastSequence = Varints.readLong(buffer);
      ClusterImage stored = ClusterImage.EMPTY.applyAll(EventCodec.read(buffer));
      return Removals.loaded(stored).withLastSequence(lastSequence);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("The metadata snapshot is truncated", e);
    } catch (IllegalStateException e) {
      throw new IllegalArgumentException("The metadata snapshot is inconsistent", e);
    }
  }

  /**
   * The shortest list of events that creates an image in a new log: without its {@link Removals},
   * and without the history of the old log.
   */
  public static List<MetadataEvent> events(ClusterImage image) {
    return allEvents(image.apply(HiddenConfig.HISTORY.replacedBy(List.of())));
  }

  private static List<MetadataEvent> allEvents(ClusterImage image) {
    List<MetadataEvent> events = new ArrayList<>();
    image.clusterId().ifPresent(id -> events.add(new ClusterEvent.ClusterNamed(id)));
    image
        .brokers()
        .values()
        .forEach(broker -> events.add(new BrokerEvent.BrokerRegistered(broker)));
    image
        .degradations()
        .forEach((id, all) -> events.add(new BrokerEvent.DegradationsReplaced(id, all)));
    for (TopicImage topic : image.topics().values()) {
      events.add(new TopicEvent.TopicCreated(topic.id(), topic.name(), topic.partitions()));
    }
    for (ConfigResource resource : image.configs().keySet()) {
      events.add(new ClusterEvent.ConfigsReplaced(resource, image.config(resource)));
    }
    events.add(new ClusterEvent.ProducerIdsAllocated(image.nextProducerId()));
    MembershipImage membership = image.membership();
    // The image doesn't keep the node ids of processes that have ended; -1 is no node's id.
    membership.gone().forEach(uid -> events.add(new MemberEvent.NodeGone(-1, uid)));
    membership.nodes().values().forEach(node -> events.add(new MemberEvent.NodePresent(node)));
    if (membership.seedUid() != 0) {
      events.add(new MemberEvent.SeedNamed(membership.seedUid()));
    }
    addSecurity(image.security(), events);
    return events;
  }

  private static void addSecurity(SecurityImage security, List<MetadataEvent> events) {
    for (AclBinding rule : security.acls().find(AclBindingFilter.ANY)) {
      events.add(new SecurityEvent.AclCreated(rule));
    }
    security
        .scramUsers()
        .forEach(
            (user, keys) ->
                keys.forEach(
                    (mechanism, its) ->
                        events.add(new SecurityEvent.ScramKeysSet(user, mechanism, its))));
    security
        .quotas()
        .forEach((entity, limits) -> events.add(new SecurityEvent.QuotaReplaced(entity, limits)));
    security.tokens().values().forEach(token -> events.add(new SecurityEvent.TokenSet(token)));
  }

  /** Whether the bytes are an undamaged snapshot, of any release. */
  public static boolean isIntact(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return bytes.length >= HEAD_BYTES
        && buffer.getInt() == MAGIC
        && buffer.getInt() == checksum(bytes);
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, HEAD_BYTES, bytes.length - HEAD_BYTES);
    return (int) crc.getValue();
  }
}
