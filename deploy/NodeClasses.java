import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.cli.Launch;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Takes three nodes through requests, a failover and a restart, while the JVM lists the classes
 * that it loads. With these in its class-data archive, a node need not read and verify them while
 * producers wait. See {@code milena.cli.ClassArchive}.
 */
public final class NodeClasses {
  private static final String TOPIC = "topic";
  private static final int NODES = 3;

  private NodeClasses() {}

  public static void main(String[] arguments) throws Exception {
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .nodes(NODES)
            .schemas()
            .topic(TOPIC, NODES, Map.of("flush.messages", "1"))
            .start()) {
      use(cluster, "classic");
      runCommands(cluster);
      int controller = cluster.controllerId();
      cluster.killNode(controller);
      use(cluster, "consumer");
      cluster.startNode(controller);
      cluster.stopNode(cluster.controllerId());
    }
    Launch.main(new String[] {"start", "--check"});
  }

  /** The commands of bin/milena use the same archive. */
  private static void runCommands(MilenaCluster cluster) throws Exception {
    Method run = Class.forName("milena.cli.Main").getDeclaredMethod("run", String[].class);
    run.setAccessible(true);
    for (String command :
        List.of(
            "topics list",
            "topics describe --json",
            "groups list",
            "groups describe classic",
            "produce topic value",
            "consume topic --max 1")) {
      run.invoke(null, (Object) (command + " -b " + cluster.bootstrapServers()).split(" "));
    }
  }

  private static void use(MilenaCluster cluster, String groupProtocol) throws Exception {
    Map<String, Object> config = new HashMap<>(cluster.clientProperties());
    config.put("transactional.id", groupProtocol);
    config.put("group.id", groupProtocol);
    config.put("group.protocol", groupProtocol);
    config.put("auto.offset.reset", "earliest");
    try (var producer =
            new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      for (int partition = 0; partition < NODES; partition++) {
        producer.send(new ProducerRecord<>(TOPIC, partition, "key", "value"));
      }
      producer.commitTransaction();
      consumer.subscribe(List.of(TOPIC));
      consumer.poll(Duration.ofMinutes(1));
      consumer.commitSync();
    }
  }
}
