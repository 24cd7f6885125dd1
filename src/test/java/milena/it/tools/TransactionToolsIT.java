package milena.it.tools;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.it.protocol.BadBatchIT;
import milena.testing.Slow;
import milena.testing.WireClient;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** {@code kafka-transactions} and {@code milena transactions} describe and abort transactions. */
@Category(Slow.class)
public class TransactionToolsIT extends JUnitSuite {
  /** Without verification, a producer can leave a transaction that no coordinator knows. */
  @ClassRule
  public static final BrokerRule kafka =
      BrokerRule.own(Map.of("transaction.partition.verification.enable", "false"));

  private static StockTool stock(String... arguments) {
    return StockTool.kafka(
        "org.apache.kafka.tools.TransactionsCommand",
        concat(List.of("--bootstrap-server", kafka.bootstrapServers()), arguments));
  }

  private static StockTool milena(String... arguments) {
    return ToolProcess.milena(
        "", concat(List.of("transactions", "-b", kafka.bootstrapServers()), arguments));
  }

  private static String[] concat(List<String> some, String... more) {
    List<String> all = new ArrayList<>(some);
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  @Test
  public void anOpenTransactionIsShownAndEndedByForce() throws Exception {
    String topic = kafka.topic("shown", 2);
    String id = BrokerRule.fresh("shown");
    KafkaProducer<String, String> producer = kafka.producer("transactional.id", id);
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, 1, null, "v")).get();

    stock("list").printed(id, "Ongoing");
    stock("describe", "--transactional-id", id).printed(id, "Ongoing", "60000", topic + "-1");
    List<String> producers =
        stock("describe-producers", "--topic", topic, "--partition", "1").lines();
    assertEquals(producers.toString(), 2, producers.size());
    assertTrue(
        producers.toString(), producers.get(1).matches("\\d+\\s+0\\s+-1\\s+0\\s+\\d+\\s+0\\s*"));

    milena("list").printed(id, "Ongoing");
    milena("describe", id).printed("Ongoing for ", "timeout 60.0 s", topic);
    JsonNode described = new ObjectMapper().readTree(milena("describe", id, "--json").succeeded());
    assertEquals("Ongoing", described.get("state").asText());
    assertEquals(1, described.at("/partitions/0/partition").asInt());
    milena("find-hanging").printed("No hanging transactions.");
    told("No hanging transaction", milena("abort", topic, "-p", "1", "--start-offset", "0"));
    told("There is no transactional id nobody.", milena("describe", "nobody"));

    stock("forceTerminateTransaction", "--transactionalId", id).succeeded();
    kafka.awaitStable(new TopicPartition(topic, 1));
    milena("describe", id).printed("Empty");
    producer.close(Duration.ZERO);
  }

  @Test
  public void hangingTransactionsAreFoundAndAborted() throws Exception {
    String topic = kafka.topic("hanging", 2);
    leaveOpen(topic, 0);
    leaveOpen(topic, 1);
    assertEquals(3, stock("find-hanging", "--topic", topic).lines().size());
    StockTool found = milena("find-hanging", topic);
    assertEquals(found.errors(), 1, found.exitCode());
    assertEquals(found.output(), 3, found.output().lines().count());

    stock("abort", "--topic", topic, "--partition", "0", "--start-offset", "0").succeeded();
    kafka.awaitStable(new TopicPartition(topic, 0));
    milena("abort", topic, "--partition", "1", "--start-offset", "0")
        .printed("Aborted the transaction at offset 0 of " + topic + "-1.");
    kafka.awaitStable(new TopicPartition(topic, 1));
    assertEquals(1, stock("find-hanging", "--topic", topic).lines().size());
    milena("find-hanging").printed("No hanging transactions.");
  }

  private static void told(String words, StockTool tool) {
    assertEquals(tool.output(), 1, tool.exitCode());
    assertTrue(tool.errors(), tool.errors().contains(words));
    assertEquals(tool.errors(), 1, tool.errorLines().size());
  }

  /** Writes a record of an hour ago in a transaction that the coordinator never hears of. */
  private static void leaveOpen(String topic, int partition) throws Exception {
    try (WireClient client = new WireClient(kafka.broker().address())) {
      long anHourAgo = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
      MemoryRecords records =
          MemoryRecords.withTransactionalRecords(
              Compression.NONE,
              BadBatchIT.newProducer(client),
              (short) 0,
              0,
              new SimpleRecord(anHourAgo, "v".getBytes(StandardCharsets.UTF_8)));
      var topics = new ProduceRequestData.TopicProduceDataCollection();
      topics.add(
          new ProduceRequestData.TopicProduceData()
              .setName(topic)
              .setPartitionData(
                  List.of(
                      new ProduceRequestData.PartitionProduceData()
                          .setIndex(partition)
                          .setRecords(records))));
      ProduceRequestData request =
          new ProduceRequestData()
              .setTransactionalId("lost")
              .setAcks((short) -1)
              .setTimeoutMs(10_000)
              .setTopicData(topics);
      Await.until(
          "the record is written",
          () ->
              client
                      .call(ProduceResponseData.class, request, 11)
                      .responses()
                      .iterator()
                      .next()
                      .partitionResponses()
                      .get(0)
                      .errorCode()
                  == Errors.NONE.code());
    }
  }
}
