package milena.chaos;

import akka.Done;
import akka.stream.javadsl.RunnableGraph;
import akka.stream.javadsl.Sink;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.chaos.Finding.Kind;
import milena.chaos.StreamHistory.Input;
import milena.chaos.process.ProcessCluster;
import milena.streams.Brokers;
import milena.streams.CommitterSettings;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerSettings;
import milena.streams.DeadLetterSettings;
import milena.streams.ParallelSettings;
import milena.streams.ProducerMessage;
import milena.streams.ProducerSettings;
import milena.streams.Subscriptions;
import milena.streams.javadsl.Committer;
import milena.streams.javadsl.Consumer;
import milena.streams.javadsl.Consumer.DrainingControl;
import milena.streams.javadsl.Processor;
import milena.streams.javadsl.Transactional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/**
 * Two groups of streams that read one topic over the Kafka port. One copies it exactly once. The
 * other processes it in parallel by key, with a slow key, retries and a dead-letter topic.
 */
final class StreamClients {
  private static final String INPUT = "stream-input";
  private static final String COPIES = "stream-copies";
  private static final String DEAD_LETTERS = "stream-dlq";
  private static final int PARTITIONS = 2;
  private static final int MEMBERS = 2;
  private static final int KEYS = 12;
  private static final int RECORDS_PER_SECOND = 20;
  private static final int SLOW_STEP_MS = 150;

  private final String servers;
  private final Brokers brokers;
  private final History history;
  private final List<StreamHistory> histories =
      partitions(INPUT).stream().map(at -> new StreamHistory(at.toString())).toList();
  private final List<Thread> members = new ArrayList<>();
  private final Map<String, Integer> errors = new TreeMap<>();
  private final AtomicLong copied = new AtomicLong();
  private final AtomicLong runs = new AtomicLong();
  private Thread writer;
  private volatile boolean write = true;
  private volatile boolean read = true;

  StreamClients(String servers, History history) {
    this.servers = servers;
    this.brokers = Brokers.connect(servers, Map.of("reconnect.backoff.max.ms", "500"));
    this.history = history;
  }

  static List<NewTopic> topics() {
    return Stream.of(INPUT, COPIES, DEAD_LETTERS)
        .map(name -> new NewTopic(name, PARTITIONS, (short) 3))
        .toList();
  }

  static List<TopicPartition> partitions() {
    return topics().stream().flatMap(topic -> partitions(topic.name()).stream()).toList();
  }

  private static List<TopicPartition> partitions(String topic) {
    return IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  void start(Random random) {
    Random keys = new Random(random.nextLong());
    writer = Clients.start(history, "stream-writer", () -> write(keys));
    for (int i = 0; i < MEMBERS; i++) {
      String id = "exactly-once-" + i;
      startMember(id, () -> exactlyOnce(id), random);
      startMember("by-key-" + i, this::byKey, random);
    }
  }

  private void startMember(
      String name, Supplier<RunnableGraph<DrainingControl<Done>>> stream, Random random) {
    StreamMember member =
        new StreamMember(
            stream,
            new Random(random.nextLong()),
            () -> read,
            runs::incrementAndGet,
            failure -> failed(name, failure));
    members.add(Clients.start(history, name, member));
  }

  /** A failed send does no harm: the checks start from what the topic has in the end. */
  private void write(Random random) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "reconnect.backoff.max.ms", 500);
    try (var producer = new KafkaProducer<>(config, new LongSerializer(), new LongSerializer())) {
      for (long n = 0; write; n++) {
        int key = random.nextInt(KEYS);
        producer.send(new ProducerRecord<>(INPUT, key % PARTITIONS, (long) key, n));
        LockSupport.parkNanos(1_000_000_000L / RECORDS_PER_SECOND);
      }
    }
  }

  private ConsumerSettings<byte[], byte[]> consuming(String group) {
    return ConsumerSettings.create(
            brokers, new ByteArrayDeserializer(), new ByteArrayDeserializer())
        .withGroupId(group)
        .withProperty("auto.offset.reset", "earliest")
        .withProperty("session.timeout.ms", "6000")
        .withProperty("heartbeat.interval.ms", "1000");
  }

  /** Each copy's value is the offset of its original. */
  private RunnableGraph<DrainingControl<Done>> exactlyOnce(String transactionalId) {
    ProducerSettings<byte[], Long> producing =
        ProducerSettings.create(brokers, new ByteArraySerializer(), new LongSerializer())
            .withProperty("transaction.timeout.ms", "15000")
            .withEosCommitInterval(Duration.ofMillis(500));
    return Transactional.source(consuming("exactly-once"), Subscriptions.topics(INPUT))
        .map(
            message ->
                ProducerMessage.single(
                    new ProducerRecord<byte[], Long>(
                        COPIES, message.record().partition(), null, message.record().offset()),
                    message.partitionOffset()))
        .via(Transactional.flow(producing, transactionalId))
        .toMat(Sink.foreach(result -> copied.incrementAndGet()), Consumer::createDrainingControl);
  }

  private RunnableGraph<DrainingControl<Done>> byKey() {
    Set<Long> busyKeys = ConcurrentHashMap.newKeySet();
    ProducerSettings<byte[], byte[]> producing =
        ProducerSettings.create(brokers, new ByteArraySerializer(), new ByteArraySerializer());
    return Consumer.committableSource(consuming("by-key"), Subscriptions.topics(INPUT))
        .via(
            Processor.parallelByKey(
                ParallelSettings.create(8).withMaxWindow(100),
                DeadLetterSettings.create(producing, DEAD_LETTERS).withMaxRetries(1),
                new LongDeserializer(),
                new LongDeserializer(),
                record -> step(record, busyKeys)))
        .map(this::emitted)
        .toMat(
            Committer.sink(CommitterSettings.create().withMaxInterval(Duration.ofSeconds(1))),
            Consumer::createDrainingControl);
  }

  /** Key 0 is slow, poison records always fail, and some others fail once. */
  private CompletionStage<Void> step(ConsumerRecord<Long, Long> record, Set<Long> busyKeys) {
    StreamHistory partition = histories.get(record.partition());
    if (!busyKeys.add(record.key())) {
      history.found(Kind.DISORDER, "one stream runs two steps of a key: " + record);
    }
    boolean failsOnce = partition.started(record.offset()) && record.offset() % 15 == 0;
    long delayMs = record.key() == 0 ? SLOW_STEP_MS : record.value() % 20;
    return CompletableFuture.runAsync(
        () -> {
          busyKeys.remove(record.key());
          if (!failsOnce) {
            partition.finished(record.offset());
          }
          if (failsOnce || StreamHistory.isPoison(record.offset())) {
            throw new IllegalArgumentException("a planned failure");
          }
        },
        CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run));
  }

  private CommittableOffset emitted(CommittableOffset offset) {
    histories
        .get(offset.partitionOffset().key().partition())
        .emitted(offset.partitionOffset().offset());
    return offset;
  }

  private synchronized void failed(String who, Throwable problem) {
    Throwable cause = TransactionClients.unwrap(problem);
    errors.merge("stream " + cause.getClass().getSimpleName(), 1, Integer::sum);
    if (!(cause instanceof TimeoutException || TransactionClients.isFromFaults(cause))) {
      history.found(Kind.CLIENT_ERROR, who + " failed with " + problem + " for " + cause);
    }
  }

  long copied() {
    return copied.get();
  }

  long processed() {
    return histories.stream().mapToLong(StreamHistory::emittedCount).sum();
  }

  synchronized Map<String, Integer> errors() {
    return new TreeMap<>(errors);
  }

  String told() {
    return "%d runs of streams copied %d records and processed %d by key"
        .formatted(runs.get(), copied(), processed());
  }

  /** Stops the input, waits until the streams have caught up, and reports what is wrong then. */
  void finish(int seconds) {
    write = false;
    Clients.join(List.of(writer));
    ProcessCluster.await(seconds, () -> findings().isEmpty());
    read = false;
    Clients.join(members);
    brokers.close();
    findings().forEach(finding -> history.found(finding.kind(), finding.what()));
  }

  private List<Finding> findings() {
    Map<String, List<ConsumerRecord<Long, Long>>> all = readCommitted();
    List<Finding> findings = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      int partition = i;
      findings.addAll(
          histories
              .get(partition)
              .compare(
                  all.get(INPUT).stream()
                      .filter(record -> record.partition() == partition)
                      .map(record -> new Input(record.offset(), record.key()))
                      .toList(),
                  all.get(COPIES).stream()
                      .filter(record -> record.partition() == partition)
                      .map(ConsumerRecord::value)
                      .toList(),
                  all.get(DEAD_LETTERS).stream()
                      .filter(record -> header(record, "partition") == partition)
                      .map(record -> header(record, "offset"))
                      .collect(Collectors.toSet())));
    }
    return findings;
  }

  private static long header(ConsumerRecord<?, ?> record, String name) {
    byte[] value = record.headers().lastHeader("__dlq.errors." + name).value();
    return Long.parseLong(new String(value, StandardCharsets.UTF_8));
  }

  /** The records of each topic, read with Kafka's own consumer. */
  private Map<String, List<ConsumerRecord<Long, Long>>> readCommitted() {
    Map<String, List<ConsumerRecord<Long, Long>>> all = new TreeMap<>();
    topics().forEach(topic -> all.put(topic.name(), new ArrayList<>()));
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "isolation.level", "read_committed");
    try (var consumer =
        new KafkaConsumer<>(config, new LongDeserializer(), new LongDeserializer())) {
      TransactionClients.readAll(
          consumer, partitions(), record -> all.get(record.topic()).add(record));
    }
    return all;
  }
}
