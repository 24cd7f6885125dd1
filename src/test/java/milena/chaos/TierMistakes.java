package milena.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import milena.tiering.core.ObjectName;
import milena.tiering.core.StoredSegment;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The {@link Operator} makes these mistakes with remote objects and tiered retention. */
final class TierMistakes {
  private static final String TOPIC = TieredTopics.WHOLE;

  /** The lowered retention expires the first records this much later. */
  private static final long MARGIN_MS = 45_000;

  private final Operator.Scene scene;
  private final Path store;
  private final long beganMs;

  TierMistakes(Operator.Scene scene, long beganMs) {
    this.scene = scene;
    this.store = scene.home().resolve(TieredTopics.FOLDER);
    this.beganMs = beganMs;
  }

  /** The object may be the only copy of its records, so the operator keeps one and puts it back. */
  void damageObject() throws IOException, InterruptedException {
    List<Path> objects = segments(scene.any(TieredTopics.ALL));
    Path object = objects.isEmpty() ? null : scene.any(objects);
    byte[] intact = object == null ? null : bytesOf(object);
    if (intact == null || intact.length <= nameOf(object).logBytes()) {
      scene.log("found no intact object to damage");
      return;
    }
    int position = scene.random().nextInt(intact.length);
    byte[] damaged = null;
    switch (scene.random().nextInt(3)) {
      case 0 -> {
        Files.deleteIfExists(object);
        scene.log("deleted the object %s", store.relativize(object));
      }
      case 1 -> damaged = truncate(object, intact, position);
      default -> {
        // The last byte of the batches, which a checksum covers; offsets and epochs have none.
        int last = Math.max(0, nameOf(object).logBytes() - 1);
        damaged = intact.clone();
        damaged[last] ^= 1;
        write(object, damaged);
        scene.log("changed byte %d of the object %s", last, store.relativize(object));
      }
    }
    Thread.sleep(1_000 + scene.random().nextInt(scene.random().nextInt(4) == 0 ? 12_000 : 3_000));
    if (Arrays.equals(damaged, bytesOf(object))) {
      write(object, intact);
      scene.log("put the object back");
    } else {
      scene.log("the cluster has replaced or deleted the object");
    }
  }

  /** Nothing is put back: a longer local retention keeps the records on disk until the damage. */
  void truncateNewObject() throws IOException, InterruptedException {
    if (!scene.awaitCalm()) {
      return;
    }
    set("local.retention.ms", "3600000");
    long inForceMs = System.currentTimeMillis() + 3_000;
    if (scene.require("an object is uploaded", () -> !newerThan(inForceMs).isEmpty())) {
      Path object = scene.any(newerThan(inForceMs));
      byte[] intact = Files.readAllBytes(object);
      int cut = scene.random().nextBoolean() ? 1 : 1 + scene.random().nextInt(intact.length);
      truncate(object, intact, intact.length - cut);
    }
    set("local.retention.ms", TieredTopics.LOCAL_RETENTION_MS);
  }

  private List<Path> newerThan(long timeMs) {
    return segments(TOPIC).stream().filter(each -> nameOf(each).newestMs() > timeMs).toList();
  }

  /**
   * Lowers the retention so that the oldest records expire soon, isolates a leader, and lifts the
   * limit in time. The isolated leader passes the deadline with the old setting.
   */
  void changeRetentionInPartition() throws InterruptedException {
    if (!scene.awaitCalm()) {
      return;
    }
    long deadlineMs = System.currentTimeMillis() + MARGIN_MS;
    set("retention.ms", Long.toString(deadlineMs - beganMs));
    Thread.sleep(1_000);
    int leader = scene.replicas().leaderOf(new TopicPartition(TOPIC, 0));
    int node = leader > 0 ? leader : scene.any(scene.cluster().ids());
    scene.log("isolates node %d; the leader of %s-0 is %d", node, TOPIC, leader);
    Runnable reconnect = scene.faults().isolate(node);
    set("retention.ms", "-1");
    long leftMs = deadlineMs - System.currentTimeMillis();
    if (leftMs < 0) {
      scene
          .history()
          .found(
              Finding.Kind.NO_PROGRESS,
              "retention.ms was raised too late, so records of " + TOPIC + " may have expired");
    }
    Thread.sleep(
        Math.max(0, leftMs) + 15_000); // the first segment closed some seconds into the run
    reconnect.run();
    scene.log("reconnected node %d", node);
  }

  private void set(String name, String value) {
    scene.require(TOPIC + " has " + name + "=" + value, () -> tryToSet(name, value));
    scene.log("set %s=%s on %s", name, value, TOPIC);
  }

  private boolean tryToSet(String name, String value) {
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    // The shared client may stick to the isolated node; a new one starts from a random node.
    Admin admin = scene.cluster().admin();
    try {
      admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get(3, TimeUnit.SECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      scene.log("setting %s=%s failed: %s", name, value, e);
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private byte[] truncate(Path object, byte[] intact, int size) throws IOException {
    byte[] rest = Arrays.copyOf(intact, size);
    write(object, rest);
    scene.log(
        "truncated the object %s from %d to %d bytes",
        store.relativize(object), intact.length, size);
    return rest;
  }

  private void write(Path object, byte[] bytes) throws IOException {
    Path next = Files.write(scene.home().resolve("next-object"), bytes);
    Files.createDirectories(object.getParent());
    Files.move(next, object, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Null if there is no such object. */
  private static byte[] bytesOf(Path object) throws IOException {
    try {
      return Files.readAllBytes(object);
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  private static StoredSegment nameOf(Path object) {
    return ObjectName.parseSegment(object.getFileName().toString()).orElseThrow();
  }

  private List<Path> segments(String topic) {
    return below(store.toFile())
        .filter(file -> file.getPath().contains("/" + topic + "."))
        .filter(file -> ObjectName.parseSegment(file.getName()).isPresent())
        .map(File::toPath)
        .sorted()
        .toList();
  }

  /** Unlike {@link Files#walk}, it skips what is deleted meanwhile. */
  private static Stream<File> below(File file) {
    File[] children = file.listFiles();
    return children == null ? Stream.of(file) : Stream.of(children).flatMap(TierMistakes::below);
  }
}
