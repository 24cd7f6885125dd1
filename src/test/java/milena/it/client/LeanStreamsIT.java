package milena.it.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.TestBroker;
import milena.testing.OldestKafka;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Streams against Apache Kafka, in an application that has only Akka Streams and the oldest
 * supported kafka-clients.
 */
@Category(Slow.class)
public class LeanStreamsIT extends JUnitSuite {
  private static final String LIBRARIES =
      "(akka-(actor|stream|slf4j|protobuf)|scala-|config-|ssl-config|reactive-streams|slf4j-api"
          + "|snappy-java|lz4-java|zstd-jni).*";

  @Test
  public void theyNeedNoClassOfTheBroker() throws Exception {
    try (TestBroker kafka =
        TestBroker.start(
            TestBroker.Kind.APACHE_KAFKA,
            Map.of(
                "num.partitions", "3",
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "group.share.min.heartbeat.interval.ms", "100",
                "group.share.heartbeat.interval.ms", "100",
                "transaction.state.log.num.partitions", "1"))) {
      shareFromTheStart(kafka.bootstrapServers());
      Path output = kafka.scratchDir().resolve("program.log");
      Path classes = kafka.scratchDir().resolve("classes.log");
      Process program =
          new ProcessBuilder(
                  TestBroker.kafkaCommand(
                      List.of("-Xmx256m", "-Xlog:class+load:file=" + classes + ":none"),
                      classPath(),
                      LeanStreamsProgram.class.getName(),
                      new String[] {kafka.bootstrapServers()}))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        program.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
      } finally {
        program.destroyForcibly();
      }

      assertTrue(
          Files.readString(output),
          Files.readAllLines(output).containsAll(List.of("sum 50005000", "shared sum 50005000")));
      assertEquals(
          List.of(),
          Files.readAllLines(classes).stream()
              .filter(line -> line.startsWith("milena."))
              .filter(line -> !line.matches("milena\\.(it|streams|common|record|client)\\..*"))
              .toList());
    }
  }

  /** Prepares the share group of {@link LeanStreamsProgram}. */
  public static void shareFromTheStart(String servers) throws Exception {
    ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, "sharer"),
                  List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }
  }

  private static String classPath() throws Exception {
    Path target = TestBroker.PROJECT.resolve("target");
    try (Stream<Path> libraries = Files.list(target.resolve("lib"))) {
      return Stream.of(
              Stream.of(target.resolve("classes"), target.resolve("test-classes")),
              libraries.filter(jar -> jar.getFileName().toString().matches(LIBRARIES)),
              OldestKafka.jars().stream().filter(jar -> jar.getName().startsWith("kafka-clients")))
          .flatMap(entries -> entries.map(Object::toString))
          .collect(Collectors.joining(File.pathSeparator));
    }
  }
}
