package milena.node.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import milena.common.FileErrors;
import milena.common.OffsetAndEpoch;
import milena.common.StartFailure;
import milena.common.config.QuorumConfig.Voter;
import milena.kafka.api.ServedFeatures;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.kafka.KafkaCluster;

/**
 * Reads the output of {@code kafka-storage format} in a controller's metadata directory: feature
 * levels, SCRAM users, and the initial voters of a dynamic quorum.
 */
public final class FormattedDirectory {
  /** Has the levels and users until Kafka 4.3. Later ones write them into the first snapshot. */
  private static final String BOOTSTRAP = "bootstrap.checkpoint";

  private static final String FIRST_SNAPSHOT =
      KafkaData.METADATA_LOG + "/00000000000000000000-0000000000.checkpoint";

  private final KafkaCluster cluster = new KafkaCluster();

  private FormattedDirectory() {}

  /**
   * Returns nothing if the directory isn't formatted.
   *
   * @throws StartFailure when a file can't be read
   */
  public static Optional<FormattedDirectory> read(Path directory) {
    List<Path> files =
        List.of(directory.resolve(BOOTSTRAP), directory.resolve(FIRST_SNAPSHOT)).stream()
            .filter(Files::exists)
            .toList();
    if (files.isEmpty()) {
      return Optional.empty();
    }
    FormattedDirectory formatted = new FormattedDirectory();
    files.forEach(formatted::take);
    return Optional.of(formatted);
  }

  private void take(Path file) {
    try {
      cluster.readSnapshot(ByteBuffer.wrap(Files.readAllBytes(file)), new OffsetAndEpoch(0, 0));
    } catch (IOException e) {
      throw new StartFailure("Can't read " + file + ": " + FileErrors.reason(e) + ".", e);
    } catch (IllegalArgumentException e) {
      throw new StartFailure(
          "Can't read " + file + ", format the directory again: " + e.getMessage() + ".", e);
    }
  }

  /** The voters of {@code --standalone} or {@code --initial-controllers}; else none. */
  public List<Voter> voters() {
    return cluster.addressedVoters();
  }

  /** The events that give a new cluster its feature levels and users. */
  public List<MetadataEvent> founding() {
    List<MetadataEvent> events = new ArrayList<>(FeatureLevels.founding(cluster.features()));
    events.addAll(cluster.securityEvents());
    return events;
  }

  /** A line about the chosen levels that a new cluster can't have; empty if it has all. */
  public Optional<String> otherLevels() {
    ClusterImage image = ClusterImage.EMPTY.applyAll(FeatureLevels.founding(cluster.features()));
    Map<String, Short> served = new TreeMap<>();
    cluster.features().keySet().forEach(name -> served.put(name, (short) 0));
    ServedFeatures.of(image)
        .features()
        .forEach(each -> served.put(each.name(), each.finalizedLevel()));
    List<String> others = new ArrayList<>();
    served.forEach(
        (name, level) -> {
          short chosen = cluster.features().getOrDefault(name, (short) 0);
          if (chosen != level) {
            others.add("%s=%d instead of %d".formatted(name, level, chosen));
          }
        });
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The cluster can't have all feature levels of the format. It begins with "
                + String.join(", ", others)
                + ", as this version of Milena fixes them.");
  }
}
