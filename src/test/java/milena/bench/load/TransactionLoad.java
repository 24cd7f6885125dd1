package milena.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Loads in transactions, one after another in one JVM: {@code TransactionLoad SYSTEM SERVERS PIDS
 * SECONDS} measures each for so long and prints a line of JSON. Records have 100 bytes.
 */
public final class TransactionLoad {
  private static final int WARM_SECONDS = 2;
  private static final int PARTITIONS = 6;
  private static final int FILLED = 200_000;
  private static final byte[] VALUE = new byte[100];

  private final String system;
  private final String servers;
  private final BrokerProcesses brokers;
  private final String run = Long.toString(System.nanoTime(), 36);

  private final AtomicLong transactions = new AtomicLong();
  private final LatencySamples took = new LatencySamples();
  private volatile boolean over;
  private volatile boolean written;

  private TransactionLoad(String[] args) throws Exception {
    this.system = args[0];
    this.servers = args[1];
    this.brokers = new BrokerProcesses(args[2]);
    try (Admin admin = Admin.create(config())) {
      List<NewTopic> topics = new ArrayList<>();
      for (String name : List.of("from-" + run, "to-" + run)) {
        topics.add(new NewTopic(name, Optional.of(PARTITIONS), Optional.empty()));
      }
      admin.createTopics(topics).all().get();
    }
    // One at a time: of several batches that come before a partition is open, Kafka may refuse the
    // first for good.
    try (KafkaProducer<byte[], byte[]> producer = plainProducer()) {
      for (int i = 0; i < PARTITIONS; i++) {
        producer.send(new ProducerRecord<>("from-" + run, i, null, VALUE)).get();
        producer.send(new ProducerRecord<>("to-" + run, i, null, VALUE)).get();
      }
    }
  }

  public static void main(String[] args) throws Exception {
    int seconds = Integer.parseInt(args[3]);
    for (int producers : new int[] {1, 10, 100}) {
      for (int size : producers < 100 ? new int[] {1} : new int[] {1, 100}) {
        String row = "transactions, producers: %d, records each: %d".formatted(producers, size);
        new TransactionLoad(args)
            .measure(row, seconds, producers, (load, i) -> load.write(i, size));
      }
    }
    new TransactionLoad(args)
        .measure("commit until it is read", seconds, 1, (load, i) -> load.readEach());
    TransactionLoad copying = new TransactionLoad(args);
    copying.fill();
    copying.measure("read, write and commit offsets", seconds, 1, (load, i) -> load.copy());
    System.exit(0);
  }

  private interface Work {
    void run(TransactionLoad load, int number) throws Exception;
  }

  /** Runs the work in so many threads until it is over. */
  private void measure(String row, int seconds, int threads, Work work) throws Exception {
    List<Thread> all = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      int number = i;
      Thread thread =
          new Thread(
              () -> {
                try {
                  work.run(this, number);
                } catch (Exception e) {
                  e.printStackTrace();
                  System.exit(1);
                }
              });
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

  private void write(int number, int size) {
    try (KafkaProducer<byte[], byte[]> producer = producer("writer-" + number)) {
      for (int next = number; !over; ) {
        long begun = System.nanoTime();
        producer.beginTransaction();
        for (int i = 0; i < size; i++) {
          producer.send(new ProducerRecord<>("to-" + run, next++ % PARTITIONS, null, VALUE));
        }
        producer.commitTransaction();
        committed(begun);
      }
    }
  }

  private void readEach() throws InterruptedException {
    SynchronousQueue<Long> read = new SynchronousQueue<>();
    Thread reader = new Thread(() -> report(read));
    reader.start();
    read.take(); // It is there.
    try (KafkaProducer<byte[], byte[]> producer = producer("writer")) {
      while (!over) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("to-" + run, 0, null, VALUE));
        producer.flush();
        long asked = System.nanoTime();
        producer.commitTransaction();
        long seen = read.take();
        committed(System.nanoTime() - (seen - asked));
      }
    }
    written = true;
    reader.join();
  }

  /** Tells when each new record came, after a first sign that it reads. */
  private void report(SynchronousQueue<Long> read) {
    try (KafkaConsumer<byte[], byte[]> consumer = consumer("to-" + run)) {
      consumer.seekToEnd(consumer.assignment());
      consumer.assignment().forEach(consumer::position);
      read.put(0L);
      while (!written) {
        if (!consumer.poll(Duration.ofMillis(100)).isEmpty()) {
          read.put(System.nanoTime());
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void fill() {
    try (KafkaProducer<byte[], byte[]> producer = plainProducer()) {
      for (int i = PARTITIONS; i < FILLED; i++) { // Beside the first record of each.
        producer.send(new ProducerRecord<>("from-" + run, i % PARTITIONS, null, VALUE));
      }
    }
  }

  private void copy() {
    try (KafkaProducer<byte[], byte[]> producer = producer("copier");
        KafkaConsumer<byte[], byte[]> consumer = consumer("from-" + run)) {
      for (int read = 0; !over; ) {
        long begun = System.nanoTime();
        ConsumerRecords<byte[], byte[]> some = consumer.poll(Duration.ofSeconds(1));
        if (some.isEmpty()) {
          continue;
        }
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
        for (TopicPartition partition : some.partitions()) {
          some.records(partition)
              .forEach(
                  record ->
                      producer.send(
                          new ProducerRecord<>(
                              "to-" + run, partition.partition(), null, record.value())));
          next.put(partition, new OffsetAndMetadata(consumer.position(partition)));
        }
        producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
        producer.commitTransaction();
        committed(begun);
        read += some.count();
        if (read == FILLED) { // From the begin again.
          consumer.seekToBeginning(consumer.assignment());
          read = 0;
        }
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

  /** Reads what is committed, in all partitions from their begin, a hundred records at a time. */
  private KafkaConsumer<byte[], byte[]> consumer(String topic) {
    KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            config(
                "group.id",
                "copiers-" + run,
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                false,
                "max.poll.records",
                100),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    List<TopicPartition> partitions = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      partitions.add(new TopicPartition(topic, i));
    }
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    return consumer;
  }
}
