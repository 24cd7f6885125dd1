package milena.testkit.junit5;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.tools.ToolProvider;
import milena.node.MilenaNode;
import milena.testing.JupiterRun;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.jupiter.api.BeforeAll;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.kafka.test.utils.KafkaTestUtils;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Runs Jupiter tests as they are written for {@code @EmbeddedKafka}. */
public class EmbeddedKafkaTest extends JUnitSuite {
  private static final String BROKERS = EmbeddedKafkaBroker.SPRING_EMBEDDED_KAFKA_BROKERS;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void withoutAContextTheBrokerIsAParameterAndGlobalUntilTheClassEnds() {
    JupiterRun.passes(2, WithoutContext.class);
    assertNull(EmbeddedKafkaCondition.getBroker());
    assertNull(System.getProperty(BROKERS));
    assertNull(System.getProperty("spring.kafka.bootstrap-servers"));
  }

  @Test
  public void aContextResolvesPlaceholdersAndGetsTheBeanAndTheProperties() {
    JupiterRun.passes(1, WithContext.class);
  }

  @Test
  public void contradictoryAttributesAreRejected() {
    Map.of(TwoCounts.class, "mean the same", Unresolved.class, "needs a Spring context")
        .forEach(
            (tests, text) -> {
              String told = JupiterRun.of(tests).getFailures().get(0).getException().getMessage();
              assertTrue(told, told.contains(text));
            });
  }

  /** In spring-kafka-test 3.0, as Spring Boot 3.1 has it, the broker's type is a class. */
  @Test
  public void anOlderLibraryIsLeftAlone() throws Exception {
    Path old = folder.getRoot().toPath();
    Path source =
        Files.writeString(
            old.resolve("EmbeddedKafkaBroker.java"),
            "package org.springframework.kafka.test; public class EmbeddedKafkaBroker {}");
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-cp", "" + old, "-d", "" + old, "" + source));
    URL kit = InjectableBroker.class.getProtectionDomain().getCodeSource().getLocation();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {old.toUri().toURL(), kit}, null)) {
      Method hasEmbedded =
          loader
              .loadClass(InjectableBroker.class.getName())
              .getDeclaredMethod("hasEmbedded", Class.class);
      hasEmbedded.setAccessible(true);
      assertEquals(false, hasEmbedded.invoke(null, Object.class));
    }
  }

  @MilenaTest(
      topics = "orders",
      partitions = 2,
      brokerProperties = {"listeners=PLAINTEXT://localhost:0", "port=0"},
      controlledShutdown = true,
      kraft = false)
  static class WithoutContext {
    @BeforeAll
    static void isGlobal(EmbeddedKafkaBroker broker) {
      assertSame(broker, EmbeddedKafkaCondition.getBroker());
      assertEquals(broker.getBrokersAsString(), System.getProperty(BROKERS));
    }

    @org.junit.jupiter.api.Test
    void addsTopics(EmbeddedKafkaBroker broker) {
      broker.addTopics("bills");
      Map<String, Exception> failures =
          broker.addTopicsWithResults(
              new NewTopic("bills", 1, (short) 1), new NewTopic("audit", 1, (short) 1));
      assertEquals(TopicExistsException.class, failures.get("bills").getCause().getClass());
      assertNull(failures.get("audit"));
      assertEquals(Set.of("orders", "bills", "audit"), broker.getTopics());
    }

    @org.junit.jupiter.api.Test
    void consumesFromEitherEnd(EmbeddedKafkaBroker broker) throws Exception {
      try (var producer =
              new KafkaProducer<>(
                  KafkaTestUtils.producerProps(broker),
                  new StringSerializer(),
                  new StringSerializer());
          var early = consumer("early", broker);
          var late = consumer("late", broker)) {
        producer.send(new ProducerRecord<>("orders", 1, "key", "first")).get();
        broker.consumeFromAnEmbeddedTopic(early, "orders");
        assertEquals("first", KafkaTestUtils.getSingleRecord(early, "orders").value());

        broker.consumeFromAnEmbeddedTopic(late, true, "orders");
        producer.send(new ProducerRecord<>("orders", 1, "key", "second")).get();
        assertEquals("second", KafkaTestUtils.getSingleRecord(late, "orders").value());
        Assert.assertThrows(
            IllegalStateException.class, () -> broker.consumeFromAnEmbeddedTopic(late, "unknown"));
      }
    }

    private static KafkaConsumer<String, String> consumer(
        String group, EmbeddedKafkaBroker broker) {
      return new KafkaConsumer<>(
          KafkaTestUtils.consumerProps(group, "false", broker),
          new StringDeserializer(),
          new StringDeserializer());
    }
  }

  @SpringJUnitConfig(WithContext.Empty.class)
  @TestPropertySource(properties = {"topic=orders", "threads=3"})
  @MilenaTest(
      topics = {"${topic}", "${missing:bills}:1"},
      partitions = 2,
      sasl = "ann:open:sesame",
      brokerProperties = "num.io.threads = ${threads}",
      brokerPropertiesLocation = "classpath:milena/testkit/broker.properties",
      bootstrapServersProperty = "shop.kafka")
  @DirtiesContext
  static class WithContext {
    @Configuration
    static class Empty {}

    @Autowired EmbeddedKafkaBroker embeddedKafka;
    @Autowired Environment environment;

    @org.junit.jupiter.api.Test
    void hasAll(EmbeddedKafkaBroker parameter, MilenaNode node) throws Exception {
      assertSame(embeddedKafka, parameter);
      assertEquals(Set.of("orders", "bills"), embeddedKafka.getTopics());
      for (String name : List.of(BROKERS, "shop.kafka", "spring.kafka.bootstrap-servers")) {
        assertEquals(node.bootstrapServers(), environment.getProperty(name));
      }
      assertEquals(
          "SASL_PLAINTEXT", environment.getProperty("spring.kafka.properties.security.protocol"));
      embeddedKafka.addTopics("needs-credentials");
      ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
      try (Admin admin = Admin.create(node.clientProperties())) {
        Config config = admin.describeConfigs(List.of(broker)).all().get().get(broker);
        assertEquals("3", config.get("num.io.threads").value());
        assertEquals("3", config.get("log.retention.hours").value());
        assertEquals("2", config.get("num.partitions").value());
      }
    }
  }

  @MilenaTest(nodes = 2, count = 3)
  static class TwoCounts {
    @org.junit.jupiter.api.Test
    void never() {}
  }

  @MilenaTest(topics = "${topic:orders}")
  static class Unresolved {
    @org.junit.jupiter.api.Test
    void never() {}
  }
}
