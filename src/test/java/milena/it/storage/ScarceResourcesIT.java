package milena.it.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.node.Forwarder;
import milena.node.FreePorts;
import milena.testing.Slow;
import milena.testing.WireClient;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A node's lack of file descriptors or native libraries is not the producer's fault. */
@Category(Slow.class)
public class ScarceResourcesIT extends JUnitSuite {
  private static final List<String> CODECS = List.of("gzip", "snappy", "lz4", "zstd");

  @Rule public final TemporaryFolder files = new TemporaryFolder();

  @Test
  public void codecsWorkWithoutAFreeDescriptor() throws Exception {
    try (TestBroker broker = start(Map.of());
        WireClient client = new WireClient(broker.address())) {
      create(client, "orders");
      StockTool.run("", List.of("prlimit", "--pid=" + broker.pid(), "--nofile=3:")).succeeded();

      assertAllCodecsWork(client);
    }
  }

  @Test
  public void leakedConnectionsLeaveDescriptorsForNewPartitionsAndClients() throws Exception {
    List<Socket> leaked = new ArrayList<>();
    try (TestBroker broker = start(javaUnder("prlimit --nofile=1024"));
        WireClient client = new WireClient(broker.address())) {
      create(client, "first");
      while (leaked.size() < 1100) {
        leaked.add(new Socket(broker.address().getAddress(), broker.address().getPort()));
        assertEquals(Errors.NONE, produce(client, "first", "none"));
      }

      create(client, "orders");
      assertAllCodecsWork(client);
      assertFalse(broker.outputTail(), broker.outputTail().contains("Too many open files"));
      Await.until(
          "the node reports the shortage", () -> broker.outputTail().contains("file descriptors"));
      ToolProcess.milena("", "cluster", "health", "-b", broker.bootstrapServers())
          .printed("file descriptors");
    } finally {
      for (Socket socket : leaked) {
        socket.close();
      }
    }
  }

  @Test
  public void theHealthCheckRetriesAConnectionThatTheBrokerCloses() throws Exception {
    List<Integer> ports = FreePorts.some(2);
    String advertised = "127.0.0.1:" + ports.get(0);
    Map<String, String> settings =
        Map.of(
            "listeners", ",OUTER://127.0.0.1:" + ports.get(1),
            "advertised.listeners", ",OUTER://" + advertised,
            "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OUTER:PLAINTEXT");
    try (TestBroker broker = TestBroker.start(TestBroker.Kind.MILENA, settings);
        Forwarder forwarder = Forwarder.between(ports.get(0), ports.get(1))) {
      forwarder.closeEveryOther();

      String health = ToolProcess.milena("", "cluster", "health", "-b", advertised).succeeded();
      assertEquals(broker.outputTail(), "All is well.", health.strip());
    }
  }

  @Test
  public void nativeLibrariesLoadIfTheTemporaryDirectoryIsMountedNoexec() throws Exception {
    Installed.requireFor("util-linux", "unshare", "--map-root-user", "--mount", "true");
    String noexec =
        ("env JDK_JAVA_OPTIONS=-Djava.io.tmpdir=%1$s unshare --map-root-user --mount sh -c"
                + " 'mount -t tmpfs -o noexec tmpfs %1$s && exec \"$@\"' -")
            .formatted(files.newFolder());
    try (TestBroker broker = start(javaUnder(noexec));
        WireClient client = new WireClient(broker.address())) {
      create(client, "orders");

      assertAllCodecsWork(client);
      String mapped = Files.readString(Path.of("/proc/" + broker.pid() + "/maps"));
      assertTrue(mapped.contains("netty_transport_native_epoll"));
      assertTrue("no file is left behind", mapped.contains("libsnappyjava.so (deleted)"));
    }
  }

  @Test
  public void aCodecThatCannotLoadGetsARetriableErrorAndFailsTheHealthCheck() throws Exception {
    String missing =
        "-DZstdNativePath=/missing -Dorg.xerial.snappy.use.systemlib=true -Djava.library.path=/missing";
    try (TestBroker broker = start(Map.of("MILENA_OPTS", missing));
        WireClient client = new WireClient(broker.address())) {
      create(client, "orders");
      StockTool health =
          ToolProcess.milena("", "cluster", "health", "-b", broker.bootstrapServers());

      for (String codec : List.of("zstd", "snappy")) {
        assertEquals(Errors.KAFKA_STORAGE_ERROR, produce(client, "orders", codec));
        assertTrue(health.output(), health.output().contains("library for " + codec));
      }
      assertEquals(1, health.exitCode());
      assertEquals(Errors.NONE, produce(client, "orders", "lz4"));
    }
  }

  private static TestBroker start(Map<String, String> environment) {
    return TestBroker.start(TestBroker.Kind.MILENA, Map.of(), environment);
  }

  /** Returns an environment in which this command starts the JVM. */
  private Map<String, String> javaUnder(String command) throws Exception {
    Path java = files.newFolder("bin").toPath().resolve("java");
    String script = "#!/bin/sh\nexec %s %s/bin/java \"$@\"\n";
    Files.writeString(java, script.formatted(command, System.getProperty("java.home")));
    assertTrue(java.toFile().setExecutable(true));
    return Map.of("JAVA_HOME", files.getRoot().toString());
  }

  private static void assertAllCodecsWork(WireClient client) throws Exception {
    for (String codec : CODECS) {
      assertEquals(codec, Errors.NONE, produce(client, "orders", codec));
    }
  }

  private static void create(WireClient client, String topic) throws Exception {
    var request = new CreateTopicsRequestData();
    request
        .topics()
        .add(
            new CreatableTopic()
                .setName(topic)
                .setNumPartitions(1)
                .setReplicationFactor((short) 1));
    client.call(CreateTopicsResponseData.class, request, 7);
    Await.until(topic + " accepts records", () -> produce(client, topic, "none") == Errors.NONE);
  }

  private static Errors produce(WireClient client, String topic, String codec) throws Exception {
    var records =
        MemoryRecords.withRecords(
            Compression.of(codec).build(),
            new SimpleRecord(System.currentTimeMillis(), new byte[100]));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(topic)
                .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
    ProduceResponseData response = client.call(ProduceResponseData.class, request, 12);
    return Errors.forCode(
        response.responses().iterator().next().partitionResponses().get(0).errorCode());
  }
}
