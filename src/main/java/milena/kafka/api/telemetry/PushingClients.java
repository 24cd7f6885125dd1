package milena.kafka.api.telemetry;

import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.common.config.ClientMetricsConfig;
import milena.common.config.ClientMetricsConfig.Attribute;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Tracks the clients that ask this broker for subscriptions or push metrics to it. Thread-safe. */
final class PushingClients {
  /** Beyond it, the client that was silent for longest is forgotten, which does it no harm. */
  private static final int MOST = 16_384;

  private static final long MIN_STAY_MS = 60_000;

  private record Entry(PushingClient client, long usedMs) {
    boolean isOver(long nowMs) {
      return nowMs - usedMs > Math.max(MIN_STAY_MS, 3L * client.subscription().intervalMs());
    }
  }

  private final ImageSource images;
  private final int maxBytes;

  /** The clients are ordered by their last request. */
  private final Map<Uuid, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  private ClusterImage read = ClusterImage.EMPTY;
  private List<ClientMetricsConfig> subscriptions = List.of();

  /**
   * @param maxBytes the largest push, as it is sent
   */
  PushingClients(ImageSource images, int maxBytes) {
    this.images = images;
    this.maxBytes = maxBytes;
  }

  /** Returns the sender's state, which is recreated if its subscription has changed. */
  synchronized PushingClient find(Uuid instanceId, RequestContext context, long nowMs) {
    MetricsSubscription now =
        MetricsSubscription.of(instanceId, attributes(instanceId, context), all());
    Entry known = entries.get(instanceId);
    PushingClient client =
        known != null && known.client().subscription().equals(now)
            ? known.client()
            : new PushingClient(now, maxBytes);
    entries.put(instanceId, new Entry(client, nowMs));
    dropOld(nowMs);
    return client;
  }

  private void dropOld(long nowMs) {
    Iterator<Entry> eldest = entries.values().iterator();
    while (eldest.next().isOver(nowMs) || entries.size() > MOST) {
      eldest.remove();
    }
  }

  private List<ClientMetricsConfig> all() {
    ClusterImage image = images.current();
    if (image.configs() != read.configs()) {
      subscriptions =
          image.configs().entrySet().stream()
              .filter(each -> each.getKey().type() == ConfigResource.Type.CLIENT_METRICS)
              .map(each -> ClientMetricsConfig.of(each.getValue()))
              .toList();
      read = image;
    }
    return subscriptions;
  }

  private static Map<Attribute, String> attributes(Uuid instanceId, RequestContext context) {
    Map<Attribute, String> attributes = new EnumMap<>(Attribute.class);
    attributes.put(Attribute.CLIENT_INSTANCE_ID, instanceId.toString());
    attributes.put(Attribute.CLIENT_ID, context.clientId());
    attributes.put(Attribute.CLIENT_SOFTWARE_NAME, context.connection().clientSoftwareName());
    attributes.put(Attribute.CLIENT_SOFTWARE_VERSION, context.connection().clientSoftwareVersion());
    attributes.put(Attribute.CLIENT_SOURCE_ADDRESS, context.clientAddress().getHostAddress());
    attributes.put(
        Attribute.CLIENT_SOURCE_PORT, Integer.toString(context.connection().clientPort()));
    return attributes;
  }
}
