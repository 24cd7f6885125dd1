package milena.it.mirror;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import milena.it.fixture.TestBroker;
import milena.testkit.MilenaCluster;
import org.apache.kafka.common.utils.Utils;
import org.junit.rules.TemporaryFolder;

/**
 * Starts the clusters of a mirror test, and closes them afterwards. All Milena clusters share one
 * directory of sources, so each can mirror any other. Tests that share clusters stay independent by
 * giving the same source different names.
 */
public final class MirrorClusters extends TemporaryFolder {
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  /** Starts Milena in this JVM, with quick mirror rounds. */
  public MilenaCluster milena(MilenaCluster.Builder builder) throws IOException {
    return autoCreating(
        builder
            .config("auto.create.topics.enable", "false")
            .config("milena.mirror-round-interval", "1s"));
  }

  MilenaCluster autoCreating(MilenaCluster.Builder builder) throws IOException {
    return closeLater(builder.config("milena.mirror.sources", sources().toString()).start());
  }

  /** Starts a source with one broker, in its own process. */
  public TestBroker process(TestBroker.Kind kind, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.putIfAbsent("auto.create.topics.enable", "false");
    all.putIfAbsent("offsets.topic.num.partitions", "2");
    all.putIfAbsent("transaction.state.log.num.partitions", "1");
    return closeLater(TestBroker.start(kind, all));
  }

  public MirrorSide side(String bootstrapServers) {
    return closeLater(new MirrorSide(bootstrapServers));
  }

  /** The directory that {@code milena.mirror.sources} names. */
  public Path sources() throws IOException {
    return Files.createDirectories(getRoot().toPath().resolve("sources"));
  }

  /** Writes or replaces the client settings of a source. */
  public void defineSource(String name, Map<String, ?> settings) throws IOException {
    Properties properties = new Properties();
    settings.forEach((key, value) -> properties.put(key, value.toString()));
    Path draft = newFile().toPath();
    try (Writer writer = Files.newBufferedWriter(draft)) {
      properties.store(writer, null);
    }
    Files.move(draft, sources().resolve(name + ".properties"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Defines a source, and mirrors those of its topics whose names start with the source's name. */
  public void startMirror(String name, MirrorSide from, MirrorSide to, String... options)
      throws IOException {
    defineSource(name, Map.of("bootstrap.servers", from.bootstrapServers()));
    List<String> command = new ArrayList<>(List.of("start", name, "--topics", name + ".*"));
    command.addAll(List.of(options));
    to.mirror(command.toArray(String[]::new)).succeeded();
  }

  <C extends AutoCloseable> C closeLater(C resource) {
    opened.push(resource);
    return resource;
  }

  @Override
  protected void after() {
    opened.forEach(resource -> Utils.closeQuietly(resource, "a mirror test's cluster or client"));
    opened.clear();
    super.after();
  }
}
