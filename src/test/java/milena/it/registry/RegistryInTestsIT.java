package milena.it.registry;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.schemas.core.format.Framing;
import milena.testing.JupiterRun;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import milena.testkit.TopicRecord;
import milena.testkit.junit5.MilenaTest;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.scalatestplus.junit.JUnitSuite;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Uses the schema registry through the test kit. */
@Category(Slow.class)
public class RegistryInTestsIT extends JUnitSuite {
  private static final Map<String, String> STRING = Map.of("schema", "\"string\"");

  @Test
  public void aSpringContextKeepsItsSchemaIdsAcrossResets() {
    JupiterRun.passes(2, WithSpring.class);
  }

  @Test
  public void everyBrokerServesTheRegistryAndKeepsItsPort() throws Exception {
    try (MilenaCluster cluster =
        MilenaCluster.builder().controllers(1).brokers(2).schemas().start()) {
      String second = cluster.node(2).schemaRegistryUrl();
      String third = cluster.node(3).schemaRegistryUrl();
      assertEquals(second + "," + third, cluster.schemaRegistryUrl());
      Assert.assertThrows(IllegalStateException.class, cluster.node(1)::schemaRegistryUrl);
      int id = new RegistryCalls(second).register("orders-value", STRING);
      cluster.stopNode(3);
      cluster.startNode(3);
      RegistryCalls restarted = new RegistryCalls(third);
      Await.until(
          "the broker has loaded the schemas",
          () -> restarted.send("GET /schemas/ids/" + id).statusCode() != 500);
      restarted.check("GET /schemas/ids/" + id + "/schema", "\"string\"");
    }
  }

  @SpringJUnitConfig
  @DirtiesContext
  @MilenaTest(topics = "orders", schemas = true)
  static class WithSpring {
    @Configuration
    static class Application {
      /** Registers once and keeps the id, as a serializer does. */
      @Bean
      Integer schemaId(@Value("${spring.kafka.properties.schema.registry.url}") String url)
          throws Exception {
        return new RegistryCalls(url).register("orders-value", STRING);
      }
    }

    @Autowired Integer schemaId;

    @RepeatedTest(2)
    void recordsAreDecoded(MilenaCluster cluster) throws Exception {
      try (var producer =
          new KafkaProducer<>(
              cluster.clientProperties(), new ByteArraySerializer(), new ByteArraySerializer())) {
        for (int id : List.of(schemaId, schemaId + 1)) {
          producer
              .send(new ProducerRecord<>("orders", Framing.withPrefix(id, new byte[] {2, 'a'})))
              .get();
        }
      }
      assertEquals(
          Arrays.asList("\"a\"", null),
          cluster.contents().records("orders").stream().map(TopicRecord::valueJson).toList());
      assertFalse(cluster.contents().records("_schemas").isEmpty());
    }

    @AfterEach
    void reset(MilenaCluster cluster) {
      cluster.reset();
    }
  }
}
