package milena.testkit.junit5;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/**
 * Adapts a test's broker to the interface of spring-kafka-test 3.3 and 4. It uses the test's own
 * kafka-clients, which that library brings.
 */
final class SpringEmbeddedBroker implements EmbeddedKafkaBroker {
  private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(100);

  private final DisposableBroker broker;
  private final Set<String> topics = ConcurrentHashMap.newKeySet();
  private final int partitions;
  private volatile int adminTimeoutSeconds;

  SpringEmbeddedBroker(
      DisposableBroker broker, Set<String> topics, int partitions, int adminTimeoutSeconds) {
    this.broker = broker;
    this.topics.addAll(topics);
    this.partitions = partitions;
    this.adminTimeoutSeconds = adminTimeoutSeconds;
  }

  static boolean isStartedBySpring(Class<?> tests) {
    return MergedAnnotations.search(SearchStrategy.TYPE_HIERARCHY)
        .withEnclosingClasses(enclosed -> true)
        .from(tests)
        .isPresent(EmbeddedKafka.class);
  }

  @Override
  public String getBrokersAsString() {
    return broker.bootstrapServers();
  }

  @Override
  public Set<String> getTopics() {
    return new HashSet<>(topics);
  }

  @Override
  public int getPartitionsPerTopic() {
    return partitions;
  }

  @Override
  public void addTopics(String... names) {
    addTopics(withDefaults(names));
  }

  @Override
  public void addTopics(NewTopic... added) {
    addTopicsWithResults(added)
        .forEach(
            (name, failure) -> {
              if (failure != null) {
                throw new KafkaException("Can't create the topic " + name, failure);
              }
            });
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(String... names) {
    return addTopicsWithResults(withDefaults(names));
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
    Map<String, Exception> failures = new HashMap<>();
    Admin admin = Admin.create(broker.clientProperties());
    try {
      admin
          .createTopics(List.of(added))
          .values()
          .forEach((name, creation) -> failures.put(name, failureOf(creation)));
    } finally {
      admin.close(Duration.ZERO);
    }
    // Include failed topics: a test may add an existing topic in order to consume it.
    topics.addAll(failures.keySet());
    return failures;
  }

  private NewTopic[] withDefaults(String[] names) {
    return Arrays.stream(names)
        .distinct()
        .map(name -> new NewTopic(name, Optional.of(partitions), Optional.empty()))
        .toArray(NewTopic[]::new);
  }

  /** Null if there is none. */
  private Exception failureOf(Future<Void> creation) {
    try {
      creation.get(adminTimeoutSeconds, TimeUnit.SECONDS);
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return e;
    } catch (ExecutionException | TimeoutException e) {
      return e;
    }
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean toEnd, String... names) {
    List<String> unknown = Arrays.stream(names).filter(name -> !topics.contains(name)).toList();
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          "The topics %s are not among the embedded topics %s".formatted(unknown, topics));
    }
    awaitAssignment(consumer, List.of(names));
    Set<TopicPartition> assigned = consumer.assignment();
    if (toEnd) {
      consumer.seekToEnd(assigned);
      // The seek is lazy, and would skip the records that the test sends next.
      assigned.forEach(consumer::position);
    } else {
      consumer.seekToBeginning(assigned);
    }
  }

  /** Subscribes, and polls until the first assignment, which may be empty. */
  private static void awaitAssignment(Consumer<?, ?> consumer, List<String> names) {
    AtomicBoolean isAssigned = new AtomicBoolean();
    consumer.subscribe(
        names,
        new ConsumerRebalanceListener() {
          @Override
          public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
            isAssigned.set(true);
          }

          @Override
          public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
        });
    long beganNanos = System.nanoTime();
    while (!isAssigned.get()) {
      if (System.nanoTime() - beganNanos > ASSIGNMENT_TIMEOUT.toNanos()) {
        throw new IllegalStateException(
            "The consumer got no assignment for %s within %d s"
                .formatted(names, ASSIGNMENT_TIMEOUT.toSeconds()));
      }
      consumer.poll(POLL);
    }
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean toEnd, String name) {
    consumeFromEmbeddedTopics(consumer, toEnd, name);
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String name) {
    consumeFromEmbeddedTopics(consumer, false, name);
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean toEnd) {
    consumeFromEmbeddedTopics(consumer, toEnd, topics.toArray(String[]::new));
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
    consumeFromAllEmbeddedTopics(consumer, false);
  }

  @Override
  public EmbeddedKafkaBroker adminTimeout(int seconds) {
    adminTimeoutSeconds = seconds;
    return this;
  }

  @Override
  public EmbeddedKafkaBroker kafkaPorts(int... ports) {
    throw alreadyRunning("ports");
  }

  @Override
  public EmbeddedKafkaBroker brokerProperties(Map<String, String> properties) {
    throw alreadyRunning("brokerProperties");
  }

  @Override
  public EmbeddedKafkaBroker brokerListProperty(String name) {
    throw alreadyRunning("bootstrapServersProperty");
  }

  private static IllegalStateException alreadyRunning(String attribute) {
    return new IllegalStateException(
        "The broker is already running. Set " + attribute + " in @MilenaTest instead.");
  }

  @Override
  public void destroy() {
    broker.close();
  }
}
