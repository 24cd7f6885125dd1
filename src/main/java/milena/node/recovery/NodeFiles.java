package milena.node.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.broker.raft.RaftSettings;
import milena.broker.raft.StoredMetadata;
import milena.common.config.BrokerConfig;
import milena.encryption.runtime.KeyFile;
import milena.encryption.runtime.KeyLine;
import milena.encryption.runtime.KeySettings;
import milena.log.ClosedLog;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogFiles;
import milena.log.journal.JournalReplay;
import milena.metadata.format.ImageCodec;
import milena.node.recovery.Inventory.Replica;
import milena.node.settings.AclSettings;
import milena.node.settings.NodeConfig;
import milena.node.storage.Directories;
import milena.record.KeyId;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Reads the locked directories of a stopped node into an {@link Inventory}. It changes nothing,
 * except that it first restores the records that only a journal has, as a start would.
 */
final class NodeFiles {
  /** Starts the name given to a key that the key file lacks. Producers then wait for that key. */
  static final String MISSING_KEY = "missing-";

  private static final Pattern NAME = Pattern.compile("(.+)-(0|[1-9]\\d{0,5})(\\.\\w+-stray)?");

  /** A stray's topic name was cut to fit into so many characters. */
  private static final int FILE_NAME_MAX = 255;

  /** Of several directories for one partition, the last in this order gets the name. */
  private static final Comparator<Replica> PREFERENCE =
      Comparator.comparing((Replica each) -> !isStray(each)).thenComparingLong(Replica::createdMs);

  private final NodeConfig config;
  private final Directories directories;
  private final KeySettings keys;
  private Map<KeyId, String> keyNames;

  NodeFiles(NodeConfig config, Directories directories) {
    this.config = config;
    this.directories = directories;
    this.keys = new KeySettings(config.local(), config.broker().layers().given());
  }

  static boolean isStray(Replica replica) {
    return replica.path().endsWith("-stray");
  }

  Inventory read(long nowMs) throws IOException {
    BrokerConfig node = config.broker();
    List<Replica> replicas = replicas();
    Map<HashedTopic, HashedTopic.Evidence> coordinators = new HashMap<>();
    for (HashedTopic topic : HashedTopic.values()) {
      coordinators.put(topic, topic.evidence(node, replicas));
    }
    return new Inventory(
        node.nodeId(),
        directories.clusterId().orElse(null),
        nowMs,
        allowsWithoutAcls(node),
        keys.file().isPresent(),
        coordinators,
        node.isController() ? metadata(node.directories().metadata()) : List.of(),
        replicas);
  }

  private static Boolean allowsWithoutAcls(BrokerConfig node) {
    if (node.layers().text(AclSettings.CLASS_NAME).isBlank()) {
      return node.isBroker() ? Boolean.FALSE : null;
    }
    return node.layers().flag("allow.everyone.if.no.acl.found");
  }

  /** Includes the logs that a rollback or an earlier recovery has set aside. */
  private static List<Inventory.Metadata> metadata(Path directory) throws IOException {
    List<Inventory.Metadata> logs = new ArrayList<>();
    for (String name : new TreeSet<>(LogFiles.namesIn(directory))) {
      Path log = directory.resolve(name);
      if (name.startsWith(RaftSettings.DIRECTORY) && Files.isDirectory(log)) {
        StoredMetadata stored = StoredMetadata.salvage(log);
        if (stored.image().lastSequence() > 0 || stored.lostEntries() > 0) {
          logs.add(
              new Inventory.Metadata(
                  log.toString(), ImageCodec.encode(stored.image()), stored.lostEntries()));
        }
      }
    }
    return logs;
  }

  private List<Replica> replicas() throws IOException {
    List<Replica> found = new ArrayList<>();
    for (LogDirectory directory : directories.all()) {
      JournalReplay.run(directory);
      Uuid directoryId = directory.identity().directoryId();
      Set<TopicPartition> compacted =
          directory.readCheckpoint(LogDirectory.Checkpoint.CLEANED_UP_TO).keySet();
      for (String name : LogFiles.namesIn(directory.path())) {
        Matcher parts = NAME.matcher(name);
        Path path = directory.path().resolve(name);
        if (parts.matches() && isPartition(path, parts.group(1))) {
          TopicPartition partition =
              new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2)));
          found.add(replica(path, directoryId, partition, compacted.contains(partition)));
        }
      }
    }
    found.sort(PREFERENCE.reversed());
    Set<TopicPartition> taken = new HashSet<>();
    found.replaceAll(
        each ->
            isStray(each) && !canBeRenamed(each) || !taken.add(each.name()) && isStray(each)
                ? each.asBlocked()
                : each);
    return found;
  }

  private static boolean canBeRenamed(Replica stray) {
    Path path = Path.of(stray.path());
    return stray.topicId() != null
        && path.getFileName().toString().length() < FILE_NAME_MAX
        && Files.notExists(path.resolveSibling(stray.name().toString()));
  }

  private static boolean isPartition(Path path, String topic) throws IOException {
    return Topic.isValid(topic)
        && !topic.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
        && Files.isDirectory(path)
        && (LogFiles.readTopicId(path) != null || ClosedLog.hasRecords(path));
  }

  private Replica replica(Path path, Uuid directoryId, TopicPartition name, boolean isCompacted)
      throws IOException {
    Uuid topicId = LogFiles.readTopicId(path);
    Optional<KeyId> key = ClosedLog.newestKey(path);
    return new Replica(
        path.toString(),
        directoryId.toString(),
        name.topic(),
        name.partition(),
        Objects.toString(topicId, null),
        topicId == null
            ? 0
            : Files.getLastModifiedTime(path.resolve(LogFiles.PARTITION_METADATA)).toMillis(),
        ClosedLog.end(path),
        ClosedLog.latestEpoch(path),
        key.isPresent() ? keyNames().getOrDefault(key.get(), MISSING_KEY + key.get()) : null,
        Files.exists(path.resolve(LogFiles.TIER_MARK)),
        isCompacted,
        false);
  }

  private Map<KeyId, String> keyNames() throws IOException {
    if (keyNames == null) {
      keyNames = new HashMap<>();
      Optional<Path> file = keys.file().filter(Files::exists);
      for (KeyLine line :
          (file.isPresent() ? KeyFile.read(file.get()) : KeyFile.EMPTY).keys().values()) {
        // A key that can't be opened is reported as missing.
        keys.open(line)
            .handle((key, failure) -> Optional.ofNullable(key))
            .join()
            .ifPresent(key -> keyNames.putIfAbsent(key.id(), line.name()));
      }
    }
    return keyNames;
  }
}
