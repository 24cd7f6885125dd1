package milena.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import milena.node.MilenaNode;
import milena.streams.link.BrokerLink;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * A broker in this JVM on a free port. Its temporary directory is deleted when it is closed. The
 * JUnit rule and extension use it; so can any other test framework.
 *
 * <pre>{@code
 * try (DisposableBroker broker = DisposableBroker.with().topic("orders", 3).start()) {
 *   connect(broker.bootstrapServers());
 * }
 * }</pre>
 */
public final class DisposableBroker implements AutoCloseable {
  private final MilenaNode node;
  private final Path directory;

  private DisposableBroker(MilenaNode node, Path directory) {
    this.node = node;
    this.directory = directory;
  }

  /** Starts a plan, from which any number of brokers can be started. */
  public static Plan with() {
    return new Plan();
  }

  /** Where Kafka clients connect. */
  public String bootstrapServers() {
    return node.bootstrapServers();
  }

  /**
   * Where Kafka clients connect to one listener: see {@link MilenaNode#bootstrapServers(String)}.
   */
  public String bootstrapServers(String listener) {
    return node.bootstrapServers(listener);
  }

  /** The node, for streams inside the JVM ({@link MilenaNode#brokers}). */
  public MilenaNode node() {
    return node;
  }

  /** Stops the node and deletes its data. A second call does nothing. */
  @Override
  public void close() {
    // The data is deleted next, so it needs no flush.
    node.kill();
    MilenaCluster.delete(directory);
  }

  /** A broker's settings and topics. */
  public static final class Plan {
    private static final short CREATE_VERSION = 7;
    private static final Duration CREATE_TIMEOUT = Duration.ofSeconds(60);
    private static final long RETRY_NANOS = 1_000_000;

    private final Map<String, String> settings = new LinkedHashMap<>();
    private final List<CreatableTopic> topics = new ArrayList<>();

    private Plan() {
      settings.put("offsets.topic.num.partitions", "1");
    }

    /** Sets a broker setting, by Kafka's name. */
    public Plan config(String name, String value) {
      settings.put(name, value);
      return this;
    }

    /** Creates the topic before the test. */
    public Plan topic(String name, int partitions) {
      return topic(name, partitions, Map.of());
    }

    /** Creates the topic with these settings before the test. */
    public Plan topic(String name, int partitions, Map<String, String> configs) {
      CreatableTopic topic =
          new CreatableTopic()
              .setName(name)
              .setNumPartitions(partitions)
              .setReplicationFactor((short) 1);
      configs.forEach(
          (setting, value) ->
              topic.configs().add(new CreatableTopicConfig().setName(setting).setValue(value)));
      topics.add(topic);
      return this;
    }

    /** Starts a broker and creates its topics. */
    public DisposableBroker start() {
      Path directory;
      try {
        directory = Files.createTempDirectory("milena-test-" + ProcessHandle.current().pid() + "-");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      MilenaNode.Builder builder = MilenaNode.builder().dataDir(directory);
      settings.forEach(builder::config);
      MilenaNode node = null;
      try {
        node = builder.start();
        makeTopics(node);
        return new DisposableBroker(node, directory);
      } catch (RuntimeException | Error e) {
        if (node != null) {
          node.kill();
        }
        MilenaCluster.delete(directory);
        throw e;
      }
    }

    /** Asks the node inside the JVM, so that no login and no access rule is needed. */
    private void makeTopics(MilenaNode node) {
      if (topics.isEmpty()) {
        return;
      }
      CreateTopicsRequestData request =
          new CreateTopicsRequestData().setTimeoutMs((int) CREATE_TIMEOUT.toMillis());
      topics.forEach(topic -> request.topics().add(topic.duplicate()));
      for (CreatableTopicResult made : create(node, request).topics()) {
        Errors error = Errors.forCode(made.errorCode());
        if (error != Errors.NONE) {
          ApiException why = error.exception(made.errorMessage());
          throw new IllegalArgumentException(
              "Can't create the topic " + made.name() + ": " + why.getMessage(), why);
        }
      }
    }

    /** A node opens this way a moment after its port, and until then takes no request. */
    private static CreateTopicsResponseData create(
        MilenaNode node, CreateTopicsRequestData request) {
      BrokerLink link = node.brokers().link();
      long deadlineNanos = System.nanoTime() + CREATE_TIMEOUT.toNanos();
      while (true) {
        try {
          return (CreateTopicsResponseData)
              link.call(BrokerLink.ANY, request, CREATE_VERSION, CREATE_TIMEOUT)
                  .toCompletableFuture()
                  .join();
        } catch (CompletionException e) {
          if (!(e.getCause() instanceof DisconnectException) || System.nanoTime() > deadlineNanos) {
            throw new IllegalStateException("Can't create the topics", e.getCause());
          }
          LockSupport.parkNanos(RETRY_NANOS);
        }
      }
    }
  }
}
