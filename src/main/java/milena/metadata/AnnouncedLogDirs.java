package milena.metadata;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.Cordon;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Gives the controller the inputs for a broker's {@code cordoned.log.dirs}: the path and id of each
 * log directory, and the static value. So a dynamic value applies to placement as soon as it is
 * committed. The inputs are stored as a {@link HiddenConfig}.
 */
public final class AnnouncedLogDirs {
  /** Followed by a log directory's path; the value is its id. */
  private static final String DIRECTORY = "directory:";

  /** Followed by the id of a log directory whose disk is nearly full. */
  private static final String FULL = "full:";

  private static final String BASE = "base";

  private final Map<String, String> announced;
  private final Map<String, String> dynamic;

  public AnnouncedLogDirs(ClusterImage image, int brokerId) {
    this.announced = HiddenConfig.logDirs(brokerId).in(image);
    this.dynamic =
        image.config(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId)));
  }

  /** The announcement of a broker with these log directories and this static value. */
  public static Map<String, String> announcement(Map<Path, Uuid> directories, Cordon inFile) {
    Map<String, String> settings = new HashMap<>();
    directories.forEach((path, id) -> settings.put(DIRECTORY + path, id.toString()));
    settings.put(Cordon.SETTING, String.join(",", inFile.entries()));
    settings.put(BASE, inFile.base().toString());
    return settings;
  }

  /** The same announcement, with the log directories whose disks are nearly full. */
  public static Map<String, String> withFull(
      Map<String, String> announcement, List<Uuid> nearlyFull) {
    Map<String, String> settings = new HashMap<>(announcement);
    nearlyFull.forEach(id -> settings.put(FULL + id, ""));
    return settings;
  }

  public Optional<String> pathOf(Uuid directory) {
    return EntryCodec.withPrefix(DIRECTORY, announced).entrySet().stream()
        .filter(each -> each.getValue().equals(directory.toString()))
        .map(Map.Entry::getKey)
        .findAny();
  }

  public boolean isNearlyFull(Uuid directory) {
    return announced.containsKey(FULL + directory);
  }

  /** Whether all online log directories of the broker are cordoned. */
  public static boolean isCordoned(ClusterImage image, BrokerImage broker) {
    AnnouncedLogDirs its = new AnnouncedLogDirs(image, broker.id());
    return its.inForce().isAll()
        || !broker.directories().isEmpty() && its.uncordoned(broker.directories()).isEmpty();
  }

  public boolean isCordoned(Path directory) {
    return inForce().covers(directory);
  }

  /** The given log directories that may get new replicas. */
  public List<Uuid> uncordoned(List<Uuid> ids) {
    Cordon cordon = inForce();
    if (cordon.entries().isEmpty()) {
      return ids;
    }
    List<String> cordoned =
        paths().stream()
            .filter(cordon::covers)
            .map(path -> announced.get(DIRECTORY + path))
            .toList();
    return ids.stream().filter(id -> !cordoned.contains(id.toString())).toList();
  }

  /** Why a value is invalid for the broker; empty if it is valid, or nothing was announced. */
  public Optional<String> problem(String value) {
    return announced.isEmpty() ? Optional.empty() : cordon(value).problem(paths());
  }

  private Cordon inForce() {
    return cordon(dynamic.getOrDefault(Cordon.SETTING, announced.get(Cordon.SETTING)));
  }

  private Cordon cordon(String value) {
    return Cordon.of(value, Path.of(announced.getOrDefault(BASE, "")));
  }

  private List<Path> paths() {
    return announced.keySet().stream()
        .filter(key -> key.startsWith(DIRECTORY))
        .map(key -> Path.of(key.substring(DIRECTORY.length())))
        .sorted()
        .toList();
  }
}
