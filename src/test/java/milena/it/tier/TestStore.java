package milena.it.tier;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.it.fixture.TestBroker;
import milena.testing.S3Server;

/**
 * This fixture provides a test cluster's remote storage. Each kind keeps its objects as files, so
 * tests can look into it.
 *
 * @param settings what makes a node use it
 * @param server ends what serves it
 */
record TestStore(Path root, Map<String, String> settings, Runnable server) {
  /** The name of a whole segment, in Milena's stores or in Kafka's. */
  private static final String SEGMENT = "\\d{20}-(\\d{20}-[\\w-]+|[\\w-]+\\.log)";

  enum Kind {
    FOLDER,
    BUCKET,
    /** Kafka's {@code LocalTieredStorage}, and its plugin that keeps the list in a topic. */
    PLUGINS;

    /** Those that the broker under test has. */
    static List<Kind> all() {
      return TestBroker.isApacheKafka() ? List.of(PLUGINS) : List.of(values());
    }
  }

  /** Opens an empty store, which may use this folder. */
  static TestStore open(Kind kind, Path root) throws IOException {
    Files.createDirectories(root);
    return switch (kind) {
      case FOLDER -> new TestStore(root, Map.of("milena.tier.store", root.toString()), () -> {});
      case BUCKET -> bucket(S3Server.start());
      case PLUGINS -> new TestStore(root, plugins(root), () -> {});
    };
  }

  private static TestStore bucket(S3Server server) {
    Map<String, String> settings = new HashMap<>(server.settings("logs"));
    settings.put("milena.tier.settle.ms", "0");
    return new TestStore(server.bucket("logs"), settings, server::close);
  }

  static Map<String, String> plugins(Path root) {
    String topic = "rlmm.config.remote.log.metadata.topic.";
    return Map.of(
        "remote.log.storage.system.enable",
        "true",
        "remote.log.storage.manager.class.name",
        "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
        "remote.log.storage.manager.class.path",
        TestBroker.PROJECT + "/target/tiered-plugin/*",
        "remote.log.metadata.manager.listener.name",
        "PLAINTEXT",
        "rsm.config.dir",
        root.toString(),
        "rsm.config.delete.enable",
        "true",
        topic + "num.partitions",
        "1",
        topic + "replication.factor",
        "1",
        topic + "min.isr",
        "1");
  }

  /** The base offsets of the stored segments of topics with this name, sorted and each once. */
  List<Integer> segments(String topic) {
    return below(root.toFile())
        .filter(file -> file.getPath().matches(".*/" + topic + "[.-].*/" + SEGMENT))
        .map(file -> Integer.parseInt(file.getName().substring(0, 20)))
        .distinct()
        .sorted()
        .toList();
  }

  /** Unlike {@link Files#walk}, it passes over what is deleted meanwhile. */
  private static Stream<File> below(File file) {
    File[] children = file.listFiles();
    return children == null ? Stream.of(file) : Stream.of(children).flatMap(TestStore::below);
  }
}
