package milena.cli.client.records;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import milena.cli.client.BrokerChecks;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterOptions;
import milena.cli.client.CommandFailure;
import milena.cli.client.Numbers;
import milena.cli.client.OffsetQueries;
import milena.cli.client.Progress;
import milena.cli.client.StartingPoint;
import milena.cli.client.Terminal;
import milena.cli.client.Topics;
import milena.cli.client.UsageError;
import milena.schemas.cli.OutputDecoder;
import milena.schemas.cli.RegistryOption;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the records of topics. */
@Command(
    name = "consume",
    description = {
      "Prints the records of topics, one per line, and exits; with --follow it waits for"
          + " new ones.",
      "Keys and values with a schema are printed as JSON. The schemas come from --registry, or else from the cluster's _schemas topic.",
      "Commits no offsets, unless --group is given."
    },
    footer = {
      "",
      "Examples:",
      "  milena consume orders",
      "  milena consume orders --follow --from end --format full",
      "  milena consume orders --from 15m --format '%%p@%%o %%k = %%v'",
      "  milena consume orders --partition 2 --from -5",
      "  milena consume orders --group billing --follow"
    })
public final class ConsumeCommand extends ClientCommand {
  private static final Duration POLL = Duration.ofMillis(200);

  /** A group waits this long for a member that died; Kafka's clients set a session of 45 s. */
  private static final int JOIN_WITHIN_S = 60;

  @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "Topics to read.")
  private List<String> topics;

  @Option(
      names = "--from",
      paramLabel = "PLACE",
      description = {
        "Where to start (default: beginning; with --follow: end; with --group: committed offset).",
        "One of: " + StartingPoint.SYNTAX + "."
      })
  private String from;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      split = ",",
      description = "Read only these partitions.")
  private Set<Integer> partitions = Set.of();

  @Option(
      names = {"-n", "--max"},
      paramLabel = "COUNT",
      description = "Stop after this many records.")
  private long max = Long.MAX_VALUE;

  @Option(
      names = {"-F", "--follow"},
      description = "Wait for new records, until Ctrl-C.")
  private boolean follow;

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = "Read as a member of this group and commit the offsets of printed records.")
  private String group;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "Output format: " + RecordFormat.SYNTAX + " (default value).")
  private String format;

  @Option(
      names = "--committed",
      description = "Omit records of open and aborted transactions (read_committed).")
  private boolean committed;

  @Option(names = "--raw", description = "Don't decode keys and values with their schemas.")
  private boolean raw;

  @Option(
      names = "--decode",
      description = "Also decode with --format json, which otherwise keeps the exact bytes.")
  private boolean decode;

  @Mixin private RegistryOption registry;

  /** Whether the group has assigned partitions to this member, possibly none. */
  private boolean hasJoined;

  /** Flushed once per poll, where System.out would flush every line. */
  private final PrintStream lines =
      new PrintStream(
          new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16),
          false,
          StandardCharsets.UTF_8);

  @Override
  protected void run() {
    Numbers.requirePositive(max, "--max");
    if (raw && decode) {
      throw new UsageError("Give either --raw or --decode.");
    }
    String name = format == null ? (json ? "json" : "value") : format;
    boolean isExact = raw || name.equals("json") && !decode;
    try (OutputDecoder decoder = new OutputDecoder(registry, cluster, this::printError)) {
      consume(
          RecordFormat.parse(
              name, Terminal.isPresent(), isExact ? RecordFormat.Decoder.NONE : decoder::toJson));
    }
  }

  private void consume(RecordFormat shape) {
    Properties config = cluster.properties();

    // A misspelt topic name must fail, not create a topic.
    config.put("allow.auto.create.topics", "false");
    config.put("isolation.level", committed ? "read_committed" : "read_uncommitted");
    config.put("auto.offset.reset", follow && from == null ? "latest" : "earliest");
    if (group != null) {
      config.put("group.id", group);
    }
    CountDownLatch done = new CountDownLatch(1);
    try (KafkaConsumer<byte[], byte[]> consumer = ClusterOptions.consumer(config)) {
      Thread onInterrupt = new Thread(() -> wake(consumer, done));
      Runtime.getRuntime().addShutdownHook(onInterrupt);
      try {
        if (group == null) {
          assign(consumer);
        } else {
          join(consumer);
        }
        read(consumer, shape);
      } catch (WakeupException e) {
        // Ctrl-C: the finally block commits the printed records.
      } finally {
        lines.flush();
        removeHook(onInterrupt);
      }
    } finally {
      done.countDown();
    }
  }

  private void join(KafkaConsumer<byte[], byte[]> consumer) {
    if (from != null || !partitions.isEmpty()) {
      throw new UsageError(
          "With --group, the group decides where to read: leave out --from and --partition, or use"
              + " 'milena groups reset-offsets'.");
    }
    // Fail early: the group would wait for a misspelt topic or missing brokers.
    topics.forEach(topic -> OffsetQueries.partitionsOf(consumer, topic));
    // Reading may go on for days, so the admin client is closed before it.
    try (Admin admin = cluster.admin()) {
      BrokerChecks.requireGroups(admin);
    }
    consumer.subscribe(
        topics,
        new ConsumerRebalanceListener() {
          @Override
          public void onPartitionsAssigned(Collection<TopicPartition> given) {
            hasJoined = true;
          }

          @Override
          public void onPartitionsRevoked(Collection<TopicPartition> taken) {
            hasJoined = false;
          }
        });
  }

  /**
   * @throws CommandFailure when the group doesn't admit this member, or assigns it no partition
   */
  private void requirePartitions(KafkaConsumer<byte[], byte[]> consumer, long sinceNs) {
    int timeout = cluster.timeoutSeconds(JOIN_WITHIN_S);
    if (!hasJoined && System.nanoTime() - sinceNs > TimeUnit.SECONDS.toNanos(timeout)) {
      throw new CommandFailure(
          "Group %s did not admit this consumer within %d s; see 'milena groups describe %s'."
              .formatted(group, timeout, group));
    }
    if (hasJoined && !follow && consumer.assignment().isEmpty()) {
      throw new CommandFailure(
          "All partitions are assigned to other members of group " + group + ".");
    }
  }

  private void assign(KafkaConsumer<byte[], byte[]> consumer) {
    List<TopicPartition> mine = new ArrayList<>();
    for (String topic : topics) {
      List<TopicPartition> all = OffsetQueries.partitionsOf(consumer, topic);
      partitions.forEach(index -> Topics.requirePartition(topic, index, all.size()));
      all.stream()
          .filter(p -> partitions.isEmpty() || partitions.contains(p.partition()))
          .forEach(mine::add);
    }
    consumer.assign(mine);
    String place = from == null ? (follow ? "end" : "beginning") : from;
    StartingPoint point =
        StartingPoint.parse(place, System.currentTimeMillis(), ZoneId.systemDefault());
    try (Admin admin = cluster.admin()) {
      OffsetQueries.resolve(admin, point, OffsetQueries.ranges(admin, mine))
          .forEach(consumer::seek);
    }
  }

  private void read(KafkaConsumer<byte[], byte[]> consumer, RecordFormat shape) {
    Map<TopicPartition, Long> ends = new HashMap<>();
    Progress progress = new Progress(err());
    long startNs = System.nanoTime();
    while (progress.count() < max) {
      ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
      for (ConsumerRecord<byte[], byte[]> record : polled) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        if (progress.count() >= max) {
          // Seeks back to the first record that was not printed, so that the commit excludes it.
          consumer.seek(partition, Math.min(consumer.position(partition), record.offset()));
          continue;
        }
        lines.println(shape.line(record));
        progress.step();
      }
      if (lines.checkError()) {
        // The program that reads the output has ended (head, less).
        break;
      }
      if (group != null && !polled.isEmpty()) {
        consumer.commitSync();
      }
      if (group != null && progress.count() == 0) {
        requirePartitions(consumer, startNs);
      }
      if (!follow && isAtEnd(consumer, ends)) {
        break;
      }
    }
    progress.end();
  }

  /** Whether every partition was read up to the end offset that it had at the start. */
  private static boolean isAtEnd(
      KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
    Collection<TopicPartition> assigned = consumer.assignment();
    if (assigned.isEmpty()) {
      return false;
    }
    if (!ends.keySet().containsAll(assigned)) {
      ends.putAll(consumer.endOffsets(assigned));
    }
    return assigned.stream().allMatch(p -> consumer.position(p) >= ends.get(p));
  }

  /**
   * Waits for {@code done} instead of the reader's thread, which may itself wait in System.exit for
   * this hook.
   */
  private static void wake(KafkaConsumer<?, ?> consumer, CountDownLatch done) {
    consumer.wakeup();
    try {
      done.await(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, and ends this thread, too.
    }
  }
}
