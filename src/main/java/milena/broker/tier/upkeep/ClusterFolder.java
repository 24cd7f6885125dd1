package milena.broker.tier.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import milena.broker.tier.store.ObjectStore;
import milena.broker.tier.store.ObjectStore.Content;
import milena.broker.tier.store.StoreException;
import milena.tier.ObjectName;
import milena.tier.TieredPartition;
import milena.tier.upkeep.WholeCopy;

/** One cluster's part of a store. Its calls block and fail as those of {@link ObjectStore}. */
public record ClusterFolder(ObjectStore objects, String clusterId) {

  /** The folder with the copies of the metadata, the owners and the marks. */
  public String metadata() {
    return clusterId + "/metadata/";
  }

  /** The folder of a partition. */
  public String of(TieredPartition partition) {
    return ObjectName.folder(clusterId, partition);
  }

  /** The names of the topics' folders, among others. */
  public List<String> names() throws IOException {
    return objects.list(clusterId + "/");
  }

  /** The partitions that have a folder, of the topic that this one belongs to. */
  public List<TieredPartition> partitionsBeside(TieredPartition one) throws IOException {
    String folder = of(one);
    return objects.list(folder.substring(0, folder.lastIndexOf(one.index() + "/"))).stream()
        .filter(name -> name.matches("(0|[1-9]\\d{0,5})/"))
        .map(name -> Integer.parseInt(name.replace("/", "")))
        .map(index -> new TieredPartition(one.topic(), one.topicId(), index))
        .toList();
  }

  /** Puts an empty object beside the metadata. */
  public void note(String name) throws IOException {
    objects.put(metadata() + name, Content.of(new byte[0]));
  }

  /** Whether a {@link #note} is there, even if lists don't show it yet. */
  boolean hasNote(String name) throws IOException {
    try {
      objects.get(metadata() + name, 0, 0);
      return true;
    } catch (StoreException.Missing e) {
      return false;
    }
  }

  /** Puts a copy into a folder with these names, and deletes the copies that it replaces. */
  void add(String folder, List<String> names, WholeCopy copy, Content content) throws IOException {
    objects.put(folder + copy.name(), content);
    List<String> now = new ArrayList<>(names);
    now.add(copy.name());
    for (WholeCopy old : WholeCopy.surplus(now)) {
      objects.delete(folder + old.name());
    }
  }
}
