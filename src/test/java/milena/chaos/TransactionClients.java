package milena.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import milena.chaos.Finding.Kind;
import milena.chaos.TransactionHistory.Outcome;
import milena.chaos.process.ProcessCluster;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/**
 * Stock producers that write in transactions, some of which they abort or leave, and members of a
 * group that copy what was committed, with their offsets in the same transactions.
 */
final class TransactionClients {
  static final String WRITTEN = "written";
  private static final String COPIED = "copied";
  private static final int PARTITIONS = 3;
  private static final int WRITERS = 2;
  private static final int COPIERS = 2;
  private static final int RECORDS_MAX = 8;
  private static final long PAUSE_NANOS = 50_000_000;

  /** Ends the transactions of a paused client, and of one that had no coordinator for so long. */
  private static final int TIMEOUT_MS = 15_000;

  private final String servers;
  private final History history;
  private final TransactionHistory transactions = new TransactionHistory();
  private final List<Thread> writing = new ArrayList<>();
  private final List<Thread> copying = new ArrayList<>();
  private final Map<String, Integer> errors = new TreeMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong copied = new AtomicLong();
  private volatile boolean write = true;
  private volatile boolean copy = true;

  TransactionClients(String servers, History history) {
    this.servers = servers;
    this.history = history;
  }

  static List<TopicPartition> partitions() {
    List<TopicPartition> partitions = new ArrayList<>(partitions(WRITTEN));
    partitions.addAll(partitions(COPIED));
    return partitions;
  }

  private static List<TopicPartition> partitions(String topic) {
    return IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  void start(Random random) {
    for (int i = 0; i < WRITERS; i++) {
      String id = "writer-" + i;
      Random own = new Random(random.nextLong());
      writing.add(Clients.start(history, "chaos-" + id, () -> write(id, own)));
    }
    for (int i = 0; i < COPIERS; i++) {
      String id = "copier-" + i;
      Random own = new Random(random.nextLong());
      copying.add(Clients.start(history, "chaos-" + id, () -> copy(id, own)));
    }
  }

  private KafkaProducer<byte[], Long> producer(String id) {
    Map<String, Object> config = config();
    config.put("transactional.id", id);
    config.put("transaction.timeout.ms", TIMEOUT_MS);
    return new KafkaProducer<>(config, new ByteArraySerializer(), new LongSerializer());
  }

  private Map<String, Object> config() {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", servers);
    config.put("reconnect.backoff.max.ms", 500);
    return config;
  }

  private void write(String id, Random random) {
    while (write) {
      KafkaProducer<byte[], Long> producer = producer(id);
      try {
        producer.initTransactions();
        while (write && writeOnce(producer, random)) {
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      } catch (KafkaException e) {
        failed("writer", e);
      } finally {
        producer.close(Duration.ZERO);
      }
    }
  }

  /** Whether the producer goes on; else its transaction is open. */
  private boolean writeOnce(KafkaProducer<byte[], Long> producer, Random random) {
    List<Long> records = new ArrayList<>();
    Outcome outcome = Outcome.ABORTED;
    try {
      producer.beginTransaction();
      for (int left = 1 + random.nextInt(RECORDS_MAX); left > 0; left--) {
        long number = numbers.incrementAndGet();
        records.add(number);
        producer.send(new ProducerRecord<>(WRITTEN, random.nextInt(PARTITIONS), null, number));
      }
      switch (random.nextInt(10)) {
        case 0 -> {
          producer.flush();
          return false;
        }
        case 1, 2 -> producer.abortTransaction();
        default -> {
          outcome = Outcome.UNKNOWN;
          producer.commitTransaction();
          outcome = Outcome.COMMITTED;
        }
      }
      return true;
    } finally {
      transactions.ended(records, outcome);
    }
  }

  private void copy(String id, Random random) {
    while (copy) {
      KafkaProducer<byte[], Long> producer = producer(id);
      try (KafkaConsumer<byte[], Long> consumer = consumer("copiers")) {
        producer.initTransactions();
        consumer.subscribe(List.of(WRITTEN));
        while (copy && copyOnce(consumer, producer, random)) {}
      } catch (KafkaException e) {
        failed("copier", e);
      } finally {
        producer.close(Duration.ZERO);
      }
    }
  }

  private KafkaConsumer<byte[], Long> consumer(String group) {
    Map<String, Object> config = config();
    config.put("group.id", group);
    config.put("isolation.level", "read_committed");
    config.put("auto.offset.reset", "earliest");
    config.put("enable.auto.commit", false);
    config.put("session.timeout.ms", 10_000);
    config.put("heartbeat.interval.ms", 1_000);
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new LongDeserializer());
  }

  /** Whether both clients go on; else the transaction is open. */
  private boolean copyOnce(
      KafkaConsumer<byte[], Long> consumer, KafkaProducer<byte[], Long> producer, Random random) {
    Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
    List<ConsumerRecord<byte[], Long>> records = new ArrayList<>();
    consumer.poll(Duration.ofMillis(200)).forEach(records::add);
    if (records.isEmpty()) {
      return true;
    }
    producer.beginTransaction();
    for (ConsumerRecord<byte[], Long> record : records) {
      producer.send(new ProducerRecord<>(COPIED, record.partition(), null, record.value()));
      next.put(
          new TopicPartition(WRITTEN, record.partition()),
          new OffsetAndMetadata(record.offset() + 1));
    }
    producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
    if (random.nextInt(20) == 0) {
      return false;
    }
    producer.commitTransaction();
    copied.addAndGet(records.size());
    return true;
  }

  private synchronized void failed(String who, KafkaException problem) {
    Throwable cause = unwrap(problem);
    errors.merge(who + " " + cause.getClass().getSimpleName(), 1, Integer::sum);
    if (!isFromFaults(cause)) {
      history.found(Kind.CLIENT_ERROR, who + " is told " + problem + " for " + cause);
    }
  }

  /** The first cause that is more than a wrapper. */
  static Throwable unwrap(Throwable problem) {
    boolean isWrapper =
        problem.getClass() == KafkaException.class || problem instanceof CompletionException;
    return isWrapper && problem.getCause() != null ? unwrap(problem.getCause()) : problem;
  }

  /** Faults time transactions out, and rebalances take partitions away. */
  static boolean isFromFaults(Throwable cause) {
    return cause instanceof RetriableException
        || cause instanceof ProducerFencedException
        || cause instanceof InvalidProducerEpochException
        || cause instanceof InvalidTxnStateException
        || cause instanceof TransactionAbortableException
        || cause instanceof CommitFailedException;
  }

  long committed() {
    return transactions.count(Outcome.COMMITTED);
  }

  long copied() {
    return copied.get();
  }

  synchronized Map<String, Integer> errors() {
    return new TreeMap<>(errors);
  }

  String told() {
    return "%d transactions committed, %d aborted, %d unanswered, %d records copied"
        .formatted(
            transactions.count(Outcome.COMMITTED),
            transactions.count(Outcome.ABORTED),
            transactions.count(Outcome.UNKNOWN),
            copied.get());
  }

  /** Stops all, once everything committed is copied; the history hears of what is wrong then. */
  void finish(int seconds) {
    write = false;
    Clients.join(writing);
    if (!ProcessCluster.await(seconds, () -> findings().isEmpty())) {
      findings().forEach(finding -> history.found(finding.kind(), finding.what()));
    }
    copy = false;
    Clients.join(copying);
  }

  private List<Finding> findings() {
    return transactions.compare(read(WRITTEN), read(COPIED));
  }

  /** What a reader of committed records finds in a topic now. */
  private List<Long> read(String topic) {
    List<Long> records = new ArrayList<>();
    try (KafkaConsumer<byte[], Long> consumer = consumer("unused")) {
      readAll(consumer, partitions(topic), record -> records.add(record.value()));
    }
    return records;
  }

  /** Reads the partitions from their start to their present end. */
  static <K, V> void readAll(
      KafkaConsumer<K, V> consumer,
      List<TopicPartition> partitions,
      Consumer<ConsumerRecord<K, V>> reader) {
    consumer.assign(partitions);
    consumer.seekToBeginning(partitions);
    Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
    while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.get(p))) {
      consumer.poll(Duration.ofMillis(200)).forEach(reader);
    }
  }
}
