package milena.bench.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Ten producers commit transactions of one record each.
 *
 * <pre>TransactionLoad SYSTEM SERVERS PIDS SECONDS</pre>
 */
public final class TransactionLoad {
  private static final int WARM_SECONDS = 8;
  private static final int PARTITIONS = 6;
  private static final byte[] VALUE = new byte[100];

  private final String system;
  private final String servers;
  private final BrokerProcesses brokers;
  private final String run = Long.toString(System.nanoTime(), 36);

  private final AtomicLong transactions = new AtomicLong();
  private final LatencySamples took = new LatencySamples();
  private volatile boolean over;

  private TransactionLoad(String[] args) throws Exception {
    this.system = args[0];
    this.servers = args[1];
    this.brokers = new BrokerProcesses(args[2]);
    try (Admin admin = Admin.create(config())) {
      admin
          .createTopics(
              List.of(new NewTopic("to-" + run, Optional.of(PARTITIONS), Optional.empty())))
          .all()
          .get();
    }
    // One at a time: of several batches that come before a partition is open, Kafka may refuse the
    // first for good.
    try (KafkaProducer<byte[], byte[]> producer = plainProducer()) {
      for (int i = 0; i < PARTITIONS; i++) {
        producer.send(new ProducerRecord<>("to-" + run, i, null, VALUE)).get();
      }
    }
  }

  public static void main(String[] args) throws Exception {
    SteadyLoad.exitOnFailure();
    new TransactionLoad(args).measure("transactions", Integer.parseInt(args[3]), 10);
    System.exit(0);
  }

  private void measure(String row, int seconds, int threads) throws Exception {
    List<Thread> all = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      int number = i;
      Thread thread = new Thread(() -> write(number));
      thread.start();
      all.add(thread);
    }
    while (transactions.get() < threads) {
      Thread.sleep(1); // Until the producers have their ids.
    }
    Thread.sleep(WARM_SECONDS * 1000L);
    took.begin();
    double cpu = brokers.cpu();
    long begun = System.nanoTime();
    long before = transactions.get();
    Thread.sleep(seconds * 1000L);
    double count = transactions.get() - before;
    double elapsed = (System.nanoTime() - begun) / 1e9;
    cpu = brokers.cpu() - cpu;
    took.end();
    System.out.printf(
        "{\"system\":\"%s\",\"row\":\"%s\",\"transactions_per_s\":%.1f%s,"
            + "\"cpu_us_per_transaction\":%.0f}%n",
        system, row, count / elapsed, took.fields(""), cpu * 1e6 / count);
    over = true;
    for (Thread thread : all) {
      thread.join();
    }
  }

  private void committed(long since) {
    took.add(System.nanoTime() - since);
    transactions.incrementAndGet();
  }

  private void write(int number) {
    try (KafkaProducer<byte[], byte[]> producer = producer("writer-" + number)) {
      for (int next = number; !over; ) {
        long begun = System.nanoTime();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("to-" + run, next++ % PARTITIONS, null, VALUE));
        producer.commitTransaction();
        committed(begun);
      }
    }
  }

  private Map<String, Object> config(Object... more) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", servers);
    for (int i = 0; i < more.length; i += 2) {
      config.put((String) more[i], more[i + 1]);
    }
    return config;
  }

  private KafkaProducer<byte[], byte[]> plainProducer() {
    return new KafkaProducer<>(config(), new ByteArraySerializer(), new ByteArraySerializer());
  }

  private KafkaProducer<byte[], byte[]> producer(String id) {
    KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            config("transactional.id", id + "-" + run, "linger.ms", 0),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    producer.initTransactions();
    return producer;
  }
}
