package milena.chaos;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.broker.raft.RaftSettings;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.ProcessCluster;
import milena.chaos.process.Shell;
import org.apache.kafka.common.utils.Utils;

/**
 * The {@link Operator} makes these mistakes on the disk of a stopped node. All replicas are in sync
 * before and after, and {@code min.insync.replicas} is 2, so another node always has each
 * acknowledged record.
 */
final class DiskMistakes {
  private static final String METADATA_LOG = RaftSettings.DIRECTORY;
  private static final String PARTITION = "(?!brief-|__metadata)[\\w-]+-\\d+";

  private interface Damage {
    void to(int node) throws IOException;
  }

  private final Operator.Scene scene;
  private final ProcessCluster cluster;

  /** By node, when and how its snapshot was taken. */
  private final Map<Integer, String> snapshots = new HashMap<>();

  DiskMistakes(Operator.Scene scene) {
    this.scene = scene;
    this.cluster = scene.cluster();
  }

  /** The process is frozen meanwhile, so the copy shows one moment, as a disk snapshot does. */
  void snapshotRunning(int node) throws IOException, InterruptedException {
    cluster.node(node).pause();
    try {
      Thread.sleep(200); // signals arrive asynchronously, and running system calls complete
      snapshot(node, "running");
    } finally {
      cluster.node(node).resume();
    }
  }

  private void snapshot(int node, String state) throws IOException {
    Utils.delete(snapshotOf(node).toFile());
    Shell.run("cp -a " + cluster.dataOf(node) + " " + snapshotOf(node));
    snapshots.put(
        node, "taken at %s from the %s node".formatted(LocalTime.now().withNano(0), state));
    scene.log("node %d: snapshot of the %s node", node, state);
  }

  private Path snapshotOf(int node) {
    return scene.home().resolve("snapshot-" + node);
  }

  /**
   * A node that starts first with an older metadata log leaves the others without a quorum. So half
   * of the time it keeps that log, as if on another disk, and its replicas get a chance to lead.
   */
  void restoreSnapshot(boolean startsFirst) throws IOException, InterruptedException {
    boolean withMetadata = !startsFirst || scene.random().nextBoolean();
    whileStopped(
        startsFirst,
        node -> {
          Path data = cluster.dataOf(node);
          for (Path entry : entries(data, ".*")) {
            if (withMetadata || !entry.endsWith(METADATA_LOG)) {
              Utils.delete(entry.toFile());
            }
          }
          for (Path entry : entries(snapshotOf(node), ".*")) {
            if (withMetadata || !entry.endsWith(METADATA_LOG)) {
              Shell.run("cp -a " + entry + " " + data);
            }
          }
          scene.log(
              "node %d: restored the snapshot %s, %s its metadata log",
              node, snapshots.get(node), withMetadata ? "with" : "without");
        });
  }

  void damageFiles(boolean startsFirst) throws IOException, InterruptedException {
    whileStopped(
        startsFirst,
        node -> {
          List<Path> partitions = new ArrayList<>(entries(cluster.dataOf(node), PARTITION));
          Collections.shuffle(partitions, scene.random());
          for (Path each : partitions.stream().limit(1 + scene.random().nextInt(6)).toList()) {
            scene.log("node %d: %s: %s", node, each.getFileName(), damage(node, each));
          }
        });
  }

  /** Returns what it did. */
  private String damage(int node, Path partition) throws IOException {
    List<Path> segments = new ArrayList<>(entries(partition, "\\d{20}\\.log"));
    segments.removeIf(each -> each.toFile().length() == 0);
    int kind = scene.random().nextInt(6);
    Path older = snapshotOf(node).resolve(partition.getFileName());
    if (kind == 0 && Files.isDirectory(older)) {
      Utils.delete(partition.toFile());
      Shell.run("cp -a " + older + " " + partition);
      return "restored the directory from the snapshot " + snapshots.get(node);
    }
    if (kind <= 1 || segments.isEmpty()) {
      Utils.delete(partition.toFile());
      return "deleted the directory";
    }
    int index =
        scene.random().nextBoolean()
            ? segments.size() - 1
            : scene.random().nextInt(segments.size());
    Path segment = segments.get(index);
    long size = Files.size(segment);
    String which =
        "%s (segment %d of %d, %d bytes)"
            .formatted(segment.getFileName(), index + 1, segments.size(), size);
    if (kind <= 3) {
      Files.delete(segment);
      return "deleted " + which;
    }
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.setLength(scene.random().nextLong(size));
      return "truncated " + which + " to " + file.length() + " bytes";
    }
  }

  /** On one node, or on all, as some start scripts for containers do. */
  void deleteMetaProperties() throws IOException, InterruptedException {
    boolean isEverywhere = scene.random().nextInt(3) == 0;
    whileStopped(
        isEverywhere,
        node -> {
          for (int each : isEverywhere ? cluster.ids() : List.of(node)) {
            Files.delete(cluster.dataOf(each).resolve("meta.properties"));
            scene.log("node %d: deleted meta.properties", each);
          }
        });
  }

  /**
   * @param startsFirst whether all nodes stop, and the damaged one then runs for a while with only
   *     as many others as the controller quorum needs
   */
  private void whileStopped(boolean startsFirst, Damage damage)
      throws IOException, InterruptedException {
    if (!scene.awaitCalm()) {
      return;
    }
    List<Integer> order = new ArrayList<>(cluster.ids());
    Collections.shuffle(order, scene.random());
    int node = order.get(0);
    List<Integer> stopped = startsFirst ? order : List.of(node);
    stop(stopped);
    damage.to(node);
    if (startsFirst && scene.random().nextBoolean()) {
      snapshot(order.get(1), "stopped");
    }
    int majority = Math.min(stopped.size(), order.size() / 2 + 1);
    start(stopped.subList(0, majority));
    if (startsFirst) {
      Thread.sleep(3_000 + scene.random().nextInt(12_000));
      start(stopped.subList(majority, stopped.size()));
    }
    if (scene.awaitCalm()) {
      snapshotRunning(scene.any(order));
    }
  }

  private void stop(List<Integer> nodes) {
    boolean kills = scene.random().nextBoolean();
    scene.log("%s nodes %s", kills ? "kill -9 of" : "clean shutdown of", nodes);
    List<NodeProcess> processes = nodes.stream().map(cluster::node).toList();
    processes.forEach(kills ? NodeProcess::kill : NodeProcess::terminate);
    processes.forEach(NodeProcess::stop);
  }

  /** A broker may wait for absent replicas before it serves, so this waits only briefly. */
  private void start(List<Integer> nodes) {
    scene.log("start of nodes %s", nodes);
    nodes.forEach(id -> cluster.node(id).start());
    ProcessCluster.await(30, () -> nodes.stream().allMatch(id -> cluster.node(id).isUp()));
  }

  private static List<Path> entries(Path directory, String pattern) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(each -> each.getFileName().toString().matches(pattern))
          .sorted()
          .toList();
    }
  }
}
