package milena.it.client;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * librdkafka's transactional producer, through its Python client. It adds partitions and offsets to
 * its transactions by itself, where the Java producer leaves that to the broker.
 */
@Category(Slow.class)
public class LibrdkafkaTransactionIT extends JUnitSuite {
  @ClassRule public static final BrokerRule kafka = BrokerRule.shared();

  @BeforeClass
  public static void confluentKafkaIsInstalled() {
    Installed.requireModule("confluent_kafka", "python3-confluent-kafka");
  }

  @Test
  public void recordsAreCopiedOnceThoughATransactionIsAborted() throws Exception {
    int count = 20;
    String from = kafka.topic("python-from", 1);
    String to = kafka.topic("python-to", 1);
    try (var producer = kafka.producer()) {
      IntStream.range(0, count)
          .forEach(i -> producer.send(new ProducerRecord<>(from, Integer.toString(i))));
    }
    String script = TestBroker.PROJECT.resolve("src/test/python/transactions.py").toString();
    StockTool python =
        StockTool.run(
            "", List.of(Installed.PYTHON, script, kafka.bootstrapServers(), from, to, "" + count));
    assertEquals(
        IntStream.range(0, count)
            .mapToObj(i -> "\"" + i + " committed\"")
            .collect(Collectors.joining(", ", "[", "]")),
        python.succeeded().strip());
  }
}
