package milena.tiering.runtime.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import milena.broker.raft.MetadataLog;
import milena.common.config.BrokerConfig;
import milena.common.config.QuorumConfig.Address;
import milena.log.RetentionDefaults;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.MemberNode;
import milena.tiering.core.upkeep.NodeRecord;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.ObjectStore.Content;

/** Uploads this node's {@link NodeRecord} whenever it changes. */
final class NodeRecords implements MetadataLog.Observer {
  private final ObjectStore objects;
  private final MemberNode run;
  private final EffectiveSettings settings;
  private final Runnable onChange;

  /** Only the metadata log's thread uses it. */
  private ClusterImage seen = ClusterImage.EMPTY;

  /** Only the uploading thread uses it; null before the first upload. */
  private NodeRecord uploaded;

  /**
   * @param onChange called when the record may have changed. It must not block
   */
  NodeRecords(ObjectStore objects, MemberNode run, EffectiveSettings settings, Runnable onChange) {
    this.objects = objects;
    this.run = run;
    this.settings = settings;
    this.onChange = onChange;
  }

  @Override
  public void onImage(ClusterImage image) {
    if (image.configs() != seen.configs()
        || image.brokers() != seen.brokers()
        || image.membership() != seen.membership()) {
      onChange.run();
    }
    seen = image;
  }

  /** Blocks. */
  void upload(ClusterImage image) throws IOException {
    if (!image.membership().isPresent(run.id(), run.uid())) {
      return; // the node is still catching up, so the image may name an outdated owner
    }
    NodeRecord now = recordOf(image);
    if (!now.equals(uploaded)) {
      ClusterDirectory cluster = new ClusterDirectory(objects, image.clusterId().orElseThrow());
      String name = NodeRecord.name(StoredImage.owner(image).number(), run.id());
      objects.put(cluster.metadata() + name, Content.of(now.encode()));
      uploaded = now;
    }
  }

  private NodeRecord recordOf(ClusterImage image) {
    List<Address> addresses = new ArrayList<>(List.of(new Address(run.host(), run.port())));
    BrokerImage broker = image.brokers().get(run.id());
    if (broker != null) {
      broker.listeners().values().forEach(at -> addresses.add(new Address(at.host(), at.port())));
    }
    addresses.sort(Comparator.comparing(Address::toString));
    BrokerConfig config = settings.broker(image);
    return new NodeRecord(
        config.tier().store().orElseThrow().toString(),
        addresses,
        config.isBroker() ? RetentionDefaults.of(config.layers()) : RetentionDefaults.UNKNOWN);
  }
}
