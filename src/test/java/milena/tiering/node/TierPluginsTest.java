package milena.tiering.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.management.ObjectName;
import javax.tools.ToolProvider;
import milena.broker.partition.PartitionRegistry;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.TestSettings;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterImage;
import milena.testing.OldestKafka;
import milena.tiering.store.SegmentStore;
import milena.tiering.store.plugin.MemoryMetadata;
import milena.tiering.store.plugin.MemoryStorage;
import milena.tiering.store.plugin.PluginClassLoader;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** How a broker finds Kafka's plugins of tiered storage, and what it tells them. */
public class TierPluginsTest extends JUnitSuite {
  private static final String STORAGE = "remote.log.storage.manager.";
  private static final String METADATA = "remote.log.metadata.manager.";
  private static final List<Map<String, ?>> GIVEN = new CopyOnWriteArrayList<>();

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private final Map<String, String> settings = new HashMap<>();

  public static final class Storage extends MemoryStorage implements Monitorable {
    @Override
    public void configure(Map<String, ?> settings) {
      GIVEN.add(settings);
    }

    @Override
    public void withPluginMetrics(PluginMetrics metrics) {
      Gauge<Integer> configured = (config, now) -> GIVEN.size();
      metrics.addMetric(metrics.metricName("configured", "", new LinkedHashMap<>()), configured);
    }
  }

  public static final class Metadata extends MemoryMetadata {
    @Override
    public void configure(Map<String, ?> settings) {
      GIVEN.add(settings);
    }
  }

  @Before
  public void nameBoth() {
    GIVEN.clear();
    settings.putAll(TestSettings.broker(Map.of()).layers().given());
    settings.put("log.dirs", folder.getRoot().toString());
    settings.put("remote.log.storage.system.enable", "true");
    settings.put(STORAGE + "class.name", Storage.class.getName());
    settings.put(METADATA + "class.name", Metadata.class.getName());
  }

  private TierPlugins find() {
    return TierPlugins.find(BrokerConfig.parse(settings).config()).orElseThrow();
  }

  @Test
  public void eachGetsItsOwnSettingsAndShowsItsMetrics() throws Exception {
    settings.put("rsm.config.bucket", "logs");
    settings.put(METADATA + "impl.prefix", "list.");
    settings.put("list.table", "segments");
    settings.put(METADATA + "listener.name", "plaintext");
    TierPlugins plugins = find();
    SegmentStore store = plugins.open();
    try (store) {
      ClusterImage image = ClusterImage.EMPTY.apply(new ClusterNamed("c"));
      plugins.start(
          () -> image, new PartitionRegistry(), Map.of("PLAINTEXT", new Endpoint("::1", 7, "SSL")));
    }
    String client = "remote.log.metadata.common.client.";
    assertEquals(Map.of("bucket", "logs", "broker.id", 1, "node.id", 1), GIVEN.get(0));
    Map<String, Object> expected = new HashMap<>(Map.of("broker.id", 1, "node.id", 1));
    expected.put("table", "segments");
    expected.put("cluster.id", "c");
    expected.put("log.dir", folder.getRoot().toString());
    expected.put(client + "bootstrap.servers", "[::1]:7");
    expected.put(client + "security.protocol", "SSL");
    assertEquals(expected, GIVEN.get(1));
    ObjectName metrics = new ObjectName("kafka.server:type=plugins,class=Storage,*");
    assertFalse(ManagementFactory.getPlatformMBeanServer().queryNames(metrics, null).isEmpty());
  }

  @Test
  public void whatCannotWorkIsRejectedBeforeAnyOfItRuns() {
    settings.put(METADATA + "listener.name", "INSIDE");
    rejects("advertises no listener INSIDE");
    settings.put(METADATA + "class.name", "java.lang.String");
    rejects("there is no RemoteLogMetadataManager named java.lang.String");
    settings.put(STORAGE + "class.name", "com.example.Store");
    rejects("Name its jars in remote.log.storage.manager.class.path");
    assertEquals(List.of(), GIVEN);
  }

  private void rejects(String why) {
    String said = Assert.assertThrows(StartFailure.class, () -> find().open()).getMessage();
    assertTrue(said, said.contains(why));
  }

  @Test
  public void aControllerNeedsNoPlugIn() {
    settings.keySet().removeIf(name -> name.endsWith(".class.name"));
    settings.put("process.roles", "controller");
    settings.put("listeners", "CONTROLLER://localhost:9093");
    assertEquals(Optional.empty(), TierPlugins.find(BrokerConfig.parse(settings).config()));
  }

  /** Aiven's plugin uses this class, which has moved in Kafka 4.4. */
  @Test
  public void anOlderKafkaClientsAmongItsJarsSuppliesOnlyWhatTheNodeLacks() throws Exception {
    Path classes =
        compile(
            """
            import java.nio.ByteBuffer;
            import org.apache.kafka.common.Uuid;
            import org.apache.kafka.common.utils.ByteBufferInputStream;

            public class Old extends milena.tiering.store.plugin.MemoryStorage {
              public void configure(java.util.Map<String, ?> settings) {
                if (new ByteBufferInputStream(ByteBuffer.wrap(new byte[] {42})).read() != 42
                    || Uuid.class.getClassLoader() == Old.class.getClassLoader()) {
                  throw new AssertionError();
                }
              }
            }
            """);
    Path jars = folder.newFolder().toPath();
    settings.put(STORAGE + "class.name", "Old");
    settings.put(
        STORAGE + "class.path",
        String.join(File.pathSeparator, "" + classes, "/missing/*", jars + File.separator + "*"));
    rejects(
        "ClassNotFoundException: org.apache.kafka.common.utils.ByteBufferInputStream"
            + " (put the kafka-clients that it was built for into its class.path)");

    for (File jar : OldestKafka.jars()) {
      Files.copy(jar.toPath(), jars.resolve(jar.getName()));
    }
    find().open().close();
  }

  /** The SDK looks for its HTTP client so, and fails at one that was made for another SDK. */
  @Test
  public void aLibraryOfItsOwnFindsNoServicesOfTheNodesCopy() throws Exception {
    String name = "software.amazon.awssdk.http.SdkHttpService";
    ClassLoader node = getClass().getClassLoader();
    URL jar = node.loadClass(name).getProtectionDomain().getCodeSource().getLocation();
    try (var own = new PluginClassLoader("" + Path.of(jar.toURI()), node, "");
        var borrowing = new PluginClassLoader("", node, "")) {
      assertFalse(ServiceLoader.load(own.loadClass(name), own).iterator().hasNext());
      assertTrue(ServiceLoader.load(borrowing.loadClass(name), borrowing).iterator().hasNext());
    }
  }

  private Path compile(String source) throws IOException {
    Path classes = folder.newFolder().toPath();
    String file = Files.writeString(classes.resolve("Old.java"), source).toString();
    List<String> path = new ArrayList<>(OldestKafka.jars().stream().map(File::toString).toList());
    path.add(System.getProperty("java.class.path"));
    String[] arguments = {"-proc:none", "-cp", String.join(File.pathSeparator, path), file};
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    return classes;
  }

  @Test
  public void onlyABrokerWithPlugInsNeedsKafkasInterfaces() throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (!entry.contains("kafka-storage-api")) {
        urls.add(Path.of(entry).toUri().toURL());
      }
    }
    try (var without =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Throwable rejection =
          Assert.assertThrows(InvocationTargetException.class, () -> findIn(without, settings))
              .getCause();
      assertTrue("" + rejection, rejection.getMessage().contains("kafka-storage-api: add it"));
      settings.put("remote.log.storage.system.enable", "false");
      assertEquals(Optional.empty(), findIn(without, settings));
    }
  }

  private static Object findIn(ClassLoader loader, Map<String, String> settings) throws Exception {
    Class<?> type = loader.loadClass(BrokerConfig.class.getName());
    Object parsed = type.getMethod("parse", Map.class).invoke(null, settings);
    Object config = parsed.getClass().getMethod("config").invoke(parsed);
    return loader
        .loadClass(TierPlugins.class.getName())
        .getMethod("find", type)
        .invoke(null, config);
  }
}
