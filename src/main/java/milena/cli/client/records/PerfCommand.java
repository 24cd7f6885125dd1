package milena.cli.client.records;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterCommandGroup;
import milena.cli.client.ClusterOptions;
import milena.cli.client.CommandFailure;
import milena.cli.client.Numbers;
import milena.cli.client.OffsetQueries;
import milena.cli.client.UsageError;
import milena.common.threads.Threads;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures a cluster's throughput and latency with one client. */
@Command(
    name = "perf",
    description = "Measures produce and consume throughput, and end-to-end latency.",
    synopsisSubcommandLabel = "(produce | consume | latency)",
    footer = {
      "",
      "Examples:",
      "  milena perf produce bench --records 5000000 --size 100",
      "  milena perf consume bench --records 5000000",
      "  milena perf latency bench --rate 1000 --records 30000"
    },
    subcommands = {PerfCommand.Produce.class, PerfCommand.Consume.class, PerfCommand.Latency.class})
public final class PerfCommand extends ClusterCommandGroup {
  private static final long SEED = 42;
  private static final long LINE_EVERY_NS = TimeUnit.SECONDS.toNanos(1);

  abstract static class Measurement extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", description = "An existing topic.")
    String topic;

    @Option(
        names = {"-n", "--records"},
        paramLabel = "COUNT",
        defaultValue = "1000000",
        description = "Number of records (default ${DEFAULT-VALUE}).")
    long records;

    @Option(
        names = "--set",
        paramLabel = "NAME=VALUE",
        description = "A setting of Kafka's client. Repeatable.")
    Map<String, String> settings = new LinkedHashMap<>();

    Properties withSettings(Properties config) {
      Numbers.requirePositive(records, "--records");
      config.putAll(settings);
      return config;
    }

    void report(Latencies latencies, int size) {
      Throughput whole = latencies.finish(size);
      tell(whole.text(), whole.asJson().putPOJO("latency_ms", latencies.percentilesMs()));
      if (!json) {
        latencies.print(out());
      }
    }
  }

  /** Options of measurements that produce. */
  abstract static class Writing extends Measurement {
    @Option(
        names = {"-s", "--size"},
        paramLabel = "BYTES",
        defaultValue = "1024",
        description = "Size of a record's value (default ${DEFAULT-VALUE}).")
    int size;

    @Option(
        names = "--acks",
        paramLabel = "0|1|all",
        defaultValue = "all",
        description = "The producer's acks setting (default ${DEFAULT-VALUE}).")
    String acks;

    final AtomicReference<Exception> failure = new AtomicReference<>();

    void throwFailure() throws Exception {
      if (failure.get() != null) {
        throw failure.get();
      }
    }

    KafkaProducer<byte[], byte[]> producer() {
      return cluster.producer(withSettings(cluster.producerProperties()), acks);
    }

    byte[] payload() {
      if (size < Long.BYTES) {
        throw new UsageError("--size must be at least " + Long.BYTES + ".");
      }
      byte[] payload = new byte[size];
      new Random(SEED).nextBytes(payload);
      return payload;
    }
  }

  @Command(
      name = "produce",
      description =
          "Produces as fast as possible or at a fixed rate; shows throughput and latency.")
  static final class Produce extends Writing {
    @Option(
        names = {"-r", "--rate"},
        paramLabel = "PER-SECOND",
        description = "Maximum records per second (default: no limit).")
    private Double rate;

    @Override
    protected void run() throws Exception {
      if (rate != null) {
        Numbers.requirePositive(rate, "--rate");
      }
      byte[] payload = payload();
      Latencies latencies = new Latencies();
      try (KafkaProducer<byte[], byte[]> producer = producer()) {
        long start = System.nanoTime();
        long nextLine = start + LINE_EVERY_NS;
        for (long i = 0; i < records && failure.get() == null; i++) {
          long now = rate == null ? System.nanoTime() : awaitTurn(start, i, rate);
          producer.send(
              new ProducerRecord<>(topic, payload),
              (metadata, problem) -> {
                if (problem == null) {
                  latencies.record(System.nanoTime() - now);
                } else {
                  failure.compareAndSet(null, problem);
                }
              });
          if (now >= nextLine) {
            latencies.tick(err(), size);
            nextLine = now + LINE_EVERY_NS;
          }
        }
        producer.flush();
      }
      throwFailure();
      report(latencies, size);
    }
  }

  @Command(
      name = "consume",
      description = "Consumes from the beginning as fast as possible; shows throughput.")
  static final class Consume extends Measurement {
    @Override
    protected void run() throws Exception {
      long read = 0;
      long bytes = 0;
      try (KafkaConsumer<byte[], byte[]> consumer =
          consumer(withSettings(cluster.properties()), topic, true)) {
        consumer.poll(Duration.ZERO);
        long start = System.nanoTime();
        long nextLine = start + LINE_EVERY_NS;
        long lastRead = start;
        while (read < records) {
          ConsumerRecords<byte[], byte[]> polled = consumer.poll(Duration.ofMillis(100));
          for (ConsumerRecord<byte[], byte[]> record : polled) {
            bytes += Math.max(0, record.serializedKeySize()) + record.serializedValueSize();
          }
          read += polled.count();
          long now = System.nanoTime();
          if (!polled.isEmpty()) {
            lastRead = now;
          } else if (now - lastRead > TimeUnit.SECONDS.toNanos(cluster.timeoutSeconds())) {
            throw new CommandFailure(
                "There are only " + read + " records in " + topic + ": set --records to that.");
          }
          if (now >= nextLine) {
            err()
                .printf(
                    Locale.ROOT,
                    "%4d s  %,12d records  %,10.0f/s%n",
                    (now - start) / LINE_EVERY_NS,
                    read,
                    read * 1e9 / (now - start));
            err().flush();
            nextLine = now + LINE_EVERY_NS;
          }
        }
        Throughput whole = new Throughput(read, bytes, (System.nanoTime() - start) / 1e9);
        tell(whole.text(), whole.asJson());
      }
    }
  }

  @Command(
      name = "latency",
      description = "Produces at a fixed rate while consuming; shows end-to-end latency.")
  static final class Latency extends Writing {
    @Option(
        names = {"-r", "--rate"},
        paramLabel = "PER-SECOND",
        defaultValue = "1000",
        description = "Records per second (default ${DEFAULT-VALUE}).")
    private double rate;

    @Override
    protected void run() throws Exception {
      Numbers.requirePositive(rate, "--rate");
      byte[] payload = payload();
      Latencies latencies = new Latencies();
      Properties reading = withSettings(cluster.properties());
      reading.put("fetch.min.bytes", "1");
      try (KafkaConsumer<byte[], byte[]> consumer = consumer(reading, topic, false);
          KafkaProducer<byte[], byte[]> producer = producer()) {
        // Fetches the positions before the first record is sent, so that none is missed.
        consumer.assignment().forEach(consumer::position);
        Threads.start(
            "milena-perf-writer",
            () -> {
              try {
                write(producer, payload);
              } catch (RuntimeException e) {
                failure.compareAndSet(null, e);
              }
            });
        long nextLine = System.nanoTime() + LINE_EVERY_NS;
        long timeoutEnds = System.nanoTime() + TimeUnit.SECONDS.toNanos(cluster.timeoutSeconds());
        for (long seen = 0; seen < records; ) {
          ConsumerRecords<byte[], byte[]> polled = consumer.poll(Duration.ofMillis(100));
          long now = System.nanoTime();
          for (ConsumerRecord<byte[], byte[]> record : polled) {
            latencies.record(now - ByteBuffer.wrap(record.value()).getLong());
            seen++;
          }
          throwFailure();
          if (!polled.isEmpty()) {
            timeoutEnds = now + TimeUnit.SECONDS.toNanos(cluster.timeoutSeconds());
          } else if (now > timeoutEnds) {
            throw new CommandFailure(
                "No record has arrived for " + cluster.timeoutSeconds() + " s.");
          }
          if (now >= nextLine) {
            latencies.tick(err(), size);
            nextLine = now + LINE_EVERY_NS;
          }
        }
      }
      report(latencies, size);
    }

    private void write(KafkaProducer<byte[], byte[]> producer, byte[] payload) {
      long start = System.nanoTime();
      for (long i = 0; i < records && failure.get() == null; i++) {
        byte[] value = payload.clone();
        ByteBuffer.wrap(value).putLong(awaitTurn(start, i, rate));
        producer.send(
            new ProducerRecord<>(topic, value),
            (metadata, problem) -> failure.compareAndSet(null, problem));
      }
    }
  }

  /**
   * Waits until the record is due at this rate and returns that time. A late wake-up so counts as
   * latency.
   */
  private static long awaitTurn(long startNs, long index, double perSecond) {
    long turn = startNs + (long) (index * 1e9 / perSecond);
    for (long left = turn - System.nanoTime(); left > 0; left = turn - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
    return turn;
  }

  private static KafkaConsumer<byte[], byte[]> consumer(
      Properties config, String topic, boolean fromBeginning) {

    config.put("allow.auto.create.topics", "false");
    KafkaConsumer<byte[], byte[]> consumer = ClusterOptions.consumer(config);
    List<TopicPartition> partitions;
    try {
      partitions = OffsetQueries.partitionsOf(consumer, topic);
    } catch (CommandFailure e) {
      consumer.close();
      throw e;
    }
    consumer.assign(partitions);
    if (fromBeginning) {
      consumer.seekToBeginning(partitions);
    } else {
      consumer.seekToEnd(partitions);
    }
    return consumer;
  }
}
