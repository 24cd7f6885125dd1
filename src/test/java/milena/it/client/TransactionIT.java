package milena.it.client;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Read;
import milena.it.fixture.Rejection;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Transactions of the stock producer, as readers of both isolation levels see them. */
@Category(Slow.class)
public class TransactionIT extends JUnitSuite {
  /** Timed-out transactions are looked for every ten seconds by default. */
  @ClassRule
  public static final BrokerRule kafka =
      BrokerRule.own(Map.of("transaction.abort.timed.out.transaction.cleanup.interval.ms", "100"));

  @Rule public final SeedRule seeds = new SeedRule();

  private static KafkaProducer<String, String> producer(String id, Object... settings) {
    KafkaProducer<String, String> producer =
        kafka.producer(concat(settings, "transactional.id", id));
    producer.initTransactions();
    return producer;
  }

  private static Object[] concat(Object[] some, Object... more) {
    List<Object> all = new ArrayList<>(List.of(some));
    all.addAll(List.of(more));
    return all.toArray();
  }

  /** Sends the value to each partition and waits until it is there. */
  private static void write(
      KafkaProducer<String, String> producer, TopicPartition[] to, String value) {
    for (TopicPartition partition : to) {
      producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value));
    }
    producer.flush();
  }

  private static List<String> read(String isolation, TopicPartition... partitions) {
    try (var consumer = kafka.consumer("isolation.level", isolation)) {
      return Read.values(Read.all(consumer, partitions));
    }
  }

  @Test
  public void readersSeeWhatWasCommittedOnceItIs() throws Exception {
    TopicPartition[] both = Read.partitions(kafka.topic("transactions", 2), 2);
    try (var producer = producer(BrokerRule.fresh("writer"));
        var plain = kafka.producer()) {
      producer.beginTransaction();
      write(producer, both, "committed");
      write(plain, both, "plain");
      assertEquals(List.of(), read("read_committed", both));
      assertEquals(4, read("read_uncommitted", both).size());
      producer.commitTransaction();
      for (TopicPartition partition : both) {
        kafka.awaitStable(partition);
        assertEquals(List.of("committed", "plain"), read("read_committed", partition));
      }
      producer.beginTransaction();
      write(producer, both, "aborted");
      producer.abortTransaction();
      producer.beginTransaction();
      write(producer, both, "after");
      producer.commitTransaction();
    }
    for (TopicPartition partition : both) {
      kafka.awaitStable(partition);
      assertEquals(List.of("committed", "plain", "after"), read("read_committed", partition));
      assertEquals(
          List.of("committed", "plain", "aborted", "after"), read("read_uncommitted", partition));
    }
  }

  @Test
  public void aProducerIsFencedByTheNextWithItsId() throws Exception {
    TopicPartition[] one = Read.partitions(kafka.topic("fenced", 1), 1);
    String id = BrokerRule.fresh("fenced");
    try (var old = producer(id)) {
      old.beginTransaction();
      write(old, one, "old");
      try (var next = producer(id)) {
        next.beginTransaction();
        write(next, one, "next");
        Rejection.of(ProducerFencedException.class, old::commitTransaction);
        next.commitTransaction();
      }
    }
    kafka.awaitStable(one[0]);
    assertEquals(List.of("next"), read("read_committed", one));
  }

  @Test
  public void aTransactionThatItsProducerForgetsIsAborted() throws Exception {
    TopicPartition[] one = Read.partitions(kafka.topic("forgotten", 1), 1);
    try (var producer = producer(BrokerRule.fresh("forgetful"), "transaction.timeout.ms", 1000)) {
      producer.beginTransaction();
      write(producer, one, "forgotten");
      kafka.awaitStable(one[0]);
      assertEquals(List.of(), read("read_committed", one));
    }
  }

  @Test
  public void aTransactionGoesOnAfterACrash() throws Exception {
    TopicPartition[] both = Read.partitions(kafka.topic("crashed", 2), 2);
    try (var producer = producer(BrokerRule.fresh("surviving"))) {
      producer.beginTransaction();
      write(producer, both, "before");
      kafka.broker().kill();
      kafka.broker().start();
      assertEquals(List.of(), read("read_committed", both));
      write(producer, both, "after");
      producer.commitTransaction();
    }
    for (TopicPartition partition : both) {
      kafka.awaitStable(partition);
      assertEquals(List.of("before", "after"), read("read_committed", partition));
    }
  }

  /**
   * Each worker reads, writes and commits its offsets in one transaction, and dies in the middle of
   * some later one; the next goes on for it.
   */
  @Test
  public void eachRecordIsWorkedOffOnceThoughWorkersDie() throws Exception {
    int records = 300;
    TopicPartition[] from = Read.partitions(kafka.topic("from", 1), 1);
    TopicPartition[] to = Read.partitions(kafka.topic("to", 2), 2);
    List<String> numbers = IntStream.range(0, records).mapToObj("%03d"::formatted).toList();
    try (var producer = kafka.producer()) {
      numbers.forEach(number -> write(producer, from, number));
    }
    String group = BrokerRule.fresh("workers");
    String id = BrokerRule.fresh("worker");
    Random random = seeds.random();
    int workers = 0;
    while (committed(group, from[0]) < records) {
      workers++;
      work(group, id, from[0], to, random);
    }
    assertTrue("only " + workers + " workers", workers > 3);
    List<String> written = new ArrayList<>();
    for (TopicPartition partition : to) {
      kafka.awaitStable(partition);
      written.addAll(read("read_committed", partition));
    }
    assertEquals(numbers, written.stream().sorted().toList());
  }

  private static long committed(String group, TopicPartition partition) throws Exception {
    OffsetAndMetadata offset =
        kafka
            .admin()
            .listConsumerGroupOffsets(group)
            .partitionsToOffsetAndMetadata()
            .get()
            .get(partition);
    return offset == null ? 0 : offset.offset();
  }

  private static void work(
      String group, String id, TopicPartition from, TopicPartition[] to, Random random) {
    KafkaProducer<String, String> producer = producer(id);
    try (KafkaConsumer<String, String> consumer =
        kafka.consumer(
            "group.id", group, "isolation.level", "read_committed", "max.poll.records", 10)) {
      consumer.assign(List.of(from));
      for (int left = random.nextInt(10); ; left--) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
        if (records.isEmpty()) {
          return;
        }
        producer.beginTransaction();
        for (ConsumerRecord<String, String> record : records) {
          write(producer, new TopicPartition[] {to[random.nextInt(to.length)]}, record.value());
        }
        producer.sendOffsetsToTransaction(
            Map.of(from, new OffsetAndMetadata(consumer.position(from))), consumer.groupMetadata());
        if (left == 0) {
          return;
        }
        producer.commitTransaction();
      }
    } finally {
      producer.close(Duration.ZERO);
    }
  }
}
