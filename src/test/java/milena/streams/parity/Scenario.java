package milena.streams.parity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotNull;

import akka.stream.Materializer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;

/**
 * The base of scenario classes: what a scenario needs from neither library. Each public method of a
 * subclass is a scenario, and runs on a new instance with its own topics, group and materializer.
 */
public abstract class Scenario {
  /** Only ends what hangs. Lower it with {@code -Dpatience.seconds} while you fix a scenario. */
  protected static final Duration TIMEOUT =
      Duration.ofSeconds(Long.getLong("patience.seconds", 120));

  private static final AtomicInteger RUNS = new AtomicInteger();

  /** The consumer group, and the prefix of every other name that this run uses. */
  protected final String group = "run" + RUNS.incrementAndGet();

  protected Target target;
  protected TestClients clients;
  protected Materializer materializer;

  private final Map<String, Object> observed = new LinkedHashMap<>();
  private int topics;

  final Outcome run(Method scenario, Target on) throws IllegalAccessException {
    target = on;
    clients = on.clients();
    materializer = Materializer.createMaterializer(on.system());
    try {
      scenario.invoke(this);
      return new Outcome(observed, Optional.empty());
    } catch (InvocationTargetException e) {
      return new Outcome(observed, Optional.of(e.getCause()));
    } finally {
      materializer.shutdown();
    }
  }

  /** Records a value that must be the expected one with both libraries. */
  protected final <T> void expect(String what, T expected, T actual) {
    assertFalse("Recorded twice: " + what, observed.containsKey(what));
    observed.put(what, actual instanceof List<?> list ? new ArrayList<>(list) : actual);
    assertEquals(what, expected, actual);
  }

  /** Records a measurement, which the test compares itself. */
  protected final void observe(String what, long value) {
    observed.put(what, value);
  }

  /** As {@link #expect}, for a value that becomes the expected one in the background. */
  protected final <T> void expectEventually(String what, T expected, Callable<T> actual)
      throws Exception {
    expectWithin(TIMEOUT, what, expected, actual);
  }

  /** The same, where a timeout of the brokers or clients would produce the value later anyway. */
  protected final <T> void expectWithin(Duration limit, String what, T expected, Callable<T> actual)
      throws Exception {
    long deadline = System.nanoTime() + limit.toNanos();
    T last = actual.call();
    while (!expected.equals(last) && System.nanoTime() < deadline) {
      LockSupport.parkNanos(Duration.ofMillis(25).toNanos());
      last = actual.call();
    }
    expect(what, expected, last);
  }

  protected final void until(String what, Callable<Boolean> condition) throws Exception {
    expectEventually(what, true, condition);
  }

  protected static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** The exception that a stage fails with. */
  protected static Throwable failure(CompletionStage<?> stage) throws Exception {
    Throwable failure = await(stage.handle((result, thrown) -> thrown));
    assertNotNull("Completed, but should have failed", failure);
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  /** The simple class name of that exception: each library has its own package. */
  protected static String failureName(CompletionStage<?> stage) throws Exception {
    return failure(stage).getClass().getSimpleName();
  }

  protected static Throwable rootCause(Throwable failure) {
    return failure.getCause() == null ? failure : rootCause(failure.getCause());
  }

  /** Creates a topic whose partitions each hold the values "0", "1" and so on. */
  protected final String topic(int partitions, int recordsEach) throws Exception {
    String topic = topic(partitions, Map.of());
    for (int partition = 0; partition < partitions; partition++) {
      write(topic, partition, numbers(0, recordsEach));
    }
    return topic;
  }

  /** Creates an empty topic. */
  protected final String topic(int partitions, Map<String, String> configs) throws Exception {
    String topic = group + "-topic" + topics++;
    clients.createTopic(topic, partitions, configs);
    return topic;
  }

  protected final void write(String topic, int partition, List<String> values) throws Exception {
    clients.write(
        values.stream()
            .map(value -> new ProducerRecord<String, String>(topic, partition, null, value))
            .toList());
  }

  /** The records of a topic that a {@code read_committed} consumer sees. */
  protected final List<ConsumerRecord<String, String>> records(String topic) {
    return clients.read(topic, "read_committed");
  }

  protected final List<String> values(String topic) {
    return records(topic).stream().map(ConsumerRecord::value).toList();
  }

  /** The group's committed offsets in a topic, by partition. */
  protected final Map<Integer, Long> committed(String topic) throws Exception {
    Map<Integer, Long> offsets = new TreeMap<>();
    clients
        .committed(group)
        .forEach(
            (partition, offset) -> {
              if (partition.topic().equals(topic)) {
                offsets.put(partition.partition(), offset.offset());
              }
            });
    return offsets;
  }

  protected final String committedMetadata(String topic) throws Exception {
    return clients.committed(group).get(new TopicPartition(topic, 0)).metadata();
  }

  protected static List<String> numbers(int from, int toExclusive) {
    return IntStream.range(from, toExclusive).mapToObj(Integer::toString).toList();
  }

  protected static List<Integer> partitionNumbers(Collection<TopicPartition> partitions) {
    return partitions.stream().map(TopicPartition::partition).sorted().toList();
  }

  protected static List<String> headers(Headers headers) {
    return Stream.of(headers.toArray())
        .map(
            header ->
                header.key()
                    + "="
                    + (header.value() == null ? null : new String(header.value(), UTF_8)))
        .toList();
  }

  /** The failure of an application's own step. */
  protected static final class StepFailed extends RuntimeException {
    public StepFailed() {
      super("The scenario makes this step fail.", null, false, false);
    }
  }
}
