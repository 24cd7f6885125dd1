package milena.it.registry;

import static milena.it.fixture.RegistryNode.errorOf;
import static milena.it.fixture.RegistryNode.schema;
import static org.junit.Assert.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.RegistryNode;
import milena.it.fixture.Rejection;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Milena follows another registry's topic, and then takes it over. */
@Category(Slow.class)
public class SchemasTopicIT extends JUnitSuite {

  private static final String TOPIC = "_schemas";

  /** The topic's leader has no REST port. */
  @Test
  public void anotherRegistrysTopicIsReadOnlyUntilMilenaOwnsAndProtectsIt() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(1)
                .brokers(1)
                .config("auto.create.topics.enable", "false")
                .config(2, "milena.rest.listener", "127.0.0.1:0")
                .start();
        Admin admin = Admin.create(cluster.clientProperties());
        var producer =
            new KafkaProducer<>(
                cluster.clientProperties(), new StringSerializer(), new StringSerializer())) {
      RegistryNode registry = new RegistryNode(cluster.node(2));
      assertEquals(40403, errorOf(registry.get("/schemas/ids/7")));
      admin
          .createTopics(
              List.of(
                  new NewTopic(TOPIC, Map.of(0, List.of(1)))
                      .configs(Map.of("cleanup.policy", "compact"))))
          .all()
          .get();
      ProducerRecord<String, String> foreign = foreign("old", 7, "Old");
      producer.send(new ProducerRecord<>(TOPIC, "garbage", "garbage"));
      producer.send(foreign).get();
      registry.assertHas(7, "Old");
      assertEquals(7, registry.register("old", "Old"));
      assertEquals(42205, errorOfNewSchema(registry));
      Await.until(
          "the garbage is reported",
          () ->
              ToolProcess.milena("", "cluster", "health", "-b", cluster.bootstrapServers())
                  .output()
                  .contains("skipped 1"));

      set(admin, "milena.schema.owned", "true").get();
      Await.until("the leader owns the topic", () -> errorOfNewSchema(registry) == 0);
      registry.assertHas(8, "New");
      Rejection.of(PolicyViolationException.class, producer.send(foreign));
      Rejection.of(PolicyViolationException.class, admin.deleteTopics(List.of(TOPIC)).all());
      Rejection.of(
          PolicyViolationException.class,
          admin.createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(2))).all());
      Rejection.of(
          InvalidConfigurationException.class, set(admin, "cleanup.policy", "compact,delete"));

      set(admin, "milena.schema.owned", "false").get();
      admin.deleteTopics(List.of(TOPIC)).all().get();
      Await.until("the schemas are gone", () -> errorOf(registry.get("/schemas/ids/7")) == 40403);
      assertEquals(1, registry.register("new", "New"));
    }
  }

  /** The producer creates the topic automatically. */
  @Test
  public void neitherADeletedSchemaNorItsIdReturnsAfterCompactionAndARestart() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(1)
                .schemas()
                .config("num.partitions", "3")
                .config("log.roll.ms", "1")
                .config("log.cleaner.backoff.ms", "50")
                .config("log.cleaner.delete.retention.ms", "0")
                .config("log.cleaner.min.cleanable.ratio", "0")
                .start();
        Admin admin = Admin.create(cluster.clientProperties());
        var producer =
            new KafkaProducer<>(
                cluster.clientProperties(), new StringSerializer(), new StringSerializer())) {
      producer.send(foreign("kept", 3, "Kept")).get();
      producer.send(foreign("old", 7, "Old")).get();
      set(admin, "milena.schema.owned", "true").get();
      RegistryNode registry = new RegistryNode(cluster.node(1));
      Await.until("the leader owns the topic", () -> errorOfNewSchema(registry) == 0);
      for (String subject : List.of("old", "new")) {
        registry.send("DELETE", "/subjects/" + subject, Map.of());
        registry.send("DELETE", "/subjects/" + subject + "?permanent=true", Map.of());
      }
      Await.until(
          "the cleaner has removed both schemas and their tombstones",
          () -> {
            // Each write rolls the active segment.
            registry.send("PUT", "/config", Map.of("compatibility", "NONE"));
            return cluster.contents().records(TOPIC).stream()
                    .filter(record -> record.key().contains("SCHEMA"))
                    .count()
                == 1;
          });
      cluster.stopNode(1);
      cluster.startNode(1);
      assertEquals("[\"kept\"]", registry.get("/subjects?deleted=true").toString());
      registry.assertHas(3, "Kept");
      assertEquals(9, registry.register("next", "Next"));
    }
  }

  /** Returns another registry's record, with an old spelling of the key. */
  private static ProducerRecord<String, String> foreign(String subject, int id, String name)
      throws IOException {
    return new ProducerRecord<>(
        TOPIC,
        "{\"subject\":\"%s\",\"version\":1,\"magic\":0,\"keytype\":\"SCHEMA\"}".formatted(subject),
        new ObjectMapper().writeValueAsString(Map.of("id", id, "schema", schema(name))));
  }

  private static int errorOfNewSchema(RegistryNode registry) {
    return errorOf(
        registry.send("POST", "/subjects/new/versions", Map.of("schema", schema("New"))));
  }

  private static KafkaFuture<Void> set(Admin admin, String name, String value) {
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    return admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(change)))
        .all();
  }
}
