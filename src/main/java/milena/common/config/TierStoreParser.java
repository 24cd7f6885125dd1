package milena.common.config;

import static milena.common.config.TierConfig.ENABLE;
import static milena.common.config.TierConfig.OWN;
import static milena.common.config.TierConfig.STORE;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/**
 * Parses the remote storage settings. Error messages never repeat an address, since it may contain
 * credentials.
 */
final class TierStoreParser {
  static final String SEGMENTS = "remote.log.storage.manager.";
  static final String METADATA = "remote.log.metadata.manager.";

  /** A prefix may contain only characters that all S3 servers accept unescaped. */
  private static final String BUCKET = "s3://([\\w][\\w.-]{1,254})((?:/[\\w.=-]++)*+)/?";

  private final ConfigLayers layers;
  private final List<String> problems;

  TierStoreParser(ConfigLayers layers, List<String> problems) {
    this.layers = layers;
    this.problems = problems;
  }

  /** Whether the setting has the prefix of a plugin that the node uses. */
  static boolean isOfPlugin(String name, ConfigLayers layers) {
    return layers.optional(SEGMENTS + "class.name").isPresent()
        && Stream.of(SEGMENTS, METADATA)
            .anyMatch(plugin -> name.startsWith(layers.text(plugin + "impl.prefix")));
  }

  /** Empty if tiered storage is off, or if a line was added to the problems. */
  Optional<TierStore> parse() {
    if (!layers.flag(ENABLE)) {
      return Optional.empty();
    }
    Optional<String> address = layers.optional(STORE);
    boolean hasPlugin = layers.optional(SEGMENTS + "class.name").isPresent();
    if (address.isEmpty() && !hasPlugin && !layers.list("process.roles").contains("broker")) {
      return Optional.empty(); // as in Kafka, the controller of brokers with plugins needs none
    }
    if (address.isPresent() == hasPlugin) {
      problems.add(
          (address.isPresent()
                  ? "%2$s: a node has one remote storage, so set either this or %3$s"
                  : "%s: no remote storage is configured; set a directory or a bucket"
                      + " with %s, or a plugin with %s")
              .formatted(ENABLE, STORE, SEGMENTS + "class.name"));
      return Optional.empty();
    }
    try {
      return Optional.of(address.map(this::own).orElseGet(this::plugins));
    } catch (ConfigException e) {
      problems.add(e.getMessage());
      return Optional.empty();
    }
  }

  private TierStore own(String address) {
    Matcher bucket = Pattern.compile(BUCKET).matcher(address);
    if (bucket.matches() && !(address + "/").matches(".*/\\.\\.?/.*")) {
      Optional<URI> endpoint = layers.optional(OWN + "s3.endpoint").map(TierStoreParser::endpoint);
      return new TierStore.Bucket(
          bucket.group(1),
          (bucket.group(2) + "/").substring(1),
          endpoint,
          layers.optional(OWN + "s3.region"),
          layers.optional(OWN + "s3.path.style").map("true"::equals).orElse(endpoint.isPresent()));
    }
    // A mistyped bucket must not become a directory on one node's disk. "C:" is a drive.
    if (address.matches("(?s)([A-Za-z][A-Za-z0-9+.-]+:|(?i:s3)//).*")) {
      throw new ConfigException(
          STORE
              + ": must be the path of a directory, or s3://BUCKET or s3://BUCKET/PREFIX"
              + " with only letters, digits and . _ - in their names");
    }
    try {
      return new TierStore.Directory(Path.of(address).toAbsolutePath().normalize());
    } catch (InvalidPathException e) {
      throw new ConfigException(STORE + ": invalid directory name: " + e.getReason());
    }
  }

  private static URI endpoint(String text) {
    try {
      URI uri = new URI(text);
      if (text.matches("https?://[^@?#]+") && uri.getHost() != null && uri.getPort() <= 65535) {
        return uri;
      }
    } catch (URISyntaxException e) {
      // Rejected below.
    }
    throw new ConfigException(
        OWN + "s3.endpoint: must be https://HOST or http://HOST, with :PORT if there is one");
  }

  private TierStore plugins() {
    return new TierStore.Plugins(
        plugin(SEGMENTS),
        plugin(METADATA),
        layers.optional(METADATA + "listener.name"),
        layers.integer("remote.log.metadata.custom.metadata.max.bytes"));
  }

  private TierStore.Plugin plugin(String which) {
    String prefix = layers.text(which + "impl.prefix");
    Map<String, String> settings = new HashMap<>();
    layers
        .given()
        .forEach(
            (name, value) -> {
              if (name.startsWith(prefix) && name.length() > prefix.length()) {
                settings.put(name.substring(prefix.length()), value);
              }
            });
    return new TierStore.Plugin(
        layers.text(which + "class.name"), layers.optional(which + "class.path"), settings);
  }
}
