package milena.common.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Identifies a node's remote storage. {@code toString} names it for operators, without secrets. */
public sealed interface TierStore {

  /**
   * Parses only the remote storage settings, for a tool that needs no other setting of a node.
   *
   * @throws SettingsException if these settings are invalid
   */
  static Optional<TierStore> of(Map<String, String> settings) {
    Map<String, String> named = new HashMap<>(settings);
    if (!named.getOrDefault(TierConfig.STORE, "").isBlank()) {
      named.put(TierConfig.ENABLE, "true");
    }
    List<String> problems = new ArrayList<>();
    Optional<TierStore> store = new TierStoreParser(ConfigLayers.of(named), problems).parse();
    if (!problems.isEmpty()) {
      throw new SettingsException(problems);
    }
    return store;
  }

  /**
   * A directory that all nodes share.
   *
   * @param path absolute
   */
  record Directory(Path path) implements TierStore {
    @Override
    public String toString() {
      return path.toString();
    }
  }

  /**
   * A bucket of a server that speaks S3.
   *
   * @param prefix what all keys begin with: empty, or it ends with "/"
   * @param endpoint empty for Amazon's
   * @param region empty if the library is to find it
   * @param pathStyle whether requests name the bucket in their path instead of their host
   */
  record Bucket(
      String name,
      String prefix,
      Optional<URI> endpoint,
      Optional<String> region,
      boolean pathStyle)
      implements TierStore {
    @Override
    public String toString() {
      return ("s3://" + name + "/" + prefix).replaceFirst("/$", "");
    }
  }

  /**
   * Kafka's two plugins.
   *
   * @param segments the {@code RemoteStorageManager}
   * @param metadata the {@code RemoteLogMetadataManager}
   * @param listener the name of the listener that the metadata plugin connects to
   * @param maxCustomBytes how much custom metadata the storage plugin may attach to a segment
   */
  record Plugins(Plugin segments, Plugin metadata, Optional<String> listener, int maxCustomBytes)
      implements TierStore {
    @Override
    public String toString() {
      return segments.toString();
    }
  }

  /**
   * One of Kafka's plugins.
   *
   * @param settings those that begin with its prefix, without the prefix. They may be secret
   */
  record Plugin(String className, Optional<String> classPath, Map<String, String> settings) {
    public Plugin {
      settings = Map.copyOf(settings);
    }

    @Override
    public String toString() {
      return className;
    }
  }
}
