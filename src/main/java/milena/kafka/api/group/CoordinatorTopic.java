package milena.kafka.api.group;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import milena.broker.controller.Controller;
import milena.common.Outcome;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.admin.topic.TopicReadiness;
import milena.metadata.NewTopic;
import milena.metadata.TopicImage;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the internal topic of a coordinator when a client first looks for that coordinator.
 * Concurrent requests create the topic once.
 */
public final class CoordinatorTopic {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTopic.class);
  private static final int TIMEOUT_MS = 5_000;

  private final NewTopic topic;
  private final ControllerClient controller;
  private final TopicReadiness readiness;
  private final ImageWaits images;
  private final AtomicReference<CompletableFuture<Void>> creating = new AtomicReference<>();

  /** Why the topic could not be created the last time; empty if there was no error. */
  private volatile String obstacle = "";

  public CoordinatorTopic(
      NewTopic topic, ControllerClient controller, ImageWaits images, TopicReadiness readiness) {
    this.topic = topic;
    this.controller = controller;
    this.images = images;
    this.readiness = readiness;
  }

  String name() {
    return topic.name();
  }

  /** Returns the error message that explains why the topic doesn't exist; empty if unknown. */
  String obstacle() {
    return obstacle;
  }

  /** Completes when the topic is ready, its creation has failed, or time is up. */
  public CompletionStage<Void> create() {
    CompletableFuture<Void> fresh = new CompletableFuture<>();
    CompletableFuture<Void> running = creating.compareAndExchange(null, fresh);
    if (running != null) {
      return running;
    }
    askController()
        .thenCompose(
            outcome -> {
              boolean exists = outcome.ok() || outcome.toError() == Errors.TOPIC_ALREADY_EXISTS;
              logOnce(exists ? "" : obstacle(outcome));
              return exists ? ready() : CompletableFuture.completedFuture(null);
            })
        .whenComplete(
            (ready, failure) -> {
              creating.set(null);
              fresh.complete(null);
            });
    return fresh;
  }

  private CompletionStage<Outcome> askController() {
    return controller
        .<Controller.TopicsCreated>ask(
            TIMEOUT_MS, replyTo -> new Controller.CreateTopics(List.of(topic), false, replyTo))
        .thenApply(made -> made.topics().get(0).outcome());
  }

  private String obstacle(Outcome outcome) {
    String remedy =
        outcome.toError() == Errors.INVALID_REPLICATION_FACTOR
            ? " Start more brokers, or set %s.replication.factor.".formatted(settings())
            : "";
    return "%s can't work: the topic %s can't be created. %s%s"
        .formatted(users(), topic.name(), outcome.message(), remedy);
  }

  private String users() {
    return switch (topic.name()) {
      case Topic.GROUP_METADATA_TOPIC_NAME -> "Consumer groups";
      case Topic.TRANSACTION_STATE_TOPIC_NAME -> "Transactions";
      default -> "Share groups";
    };
  }

  /** Returns the prefix of the topic's settings. */
  private String settings() {
    return switch (topic.name()) {
      case Topic.GROUP_METADATA_TOPIC_NAME -> "offsets.topic";
      case Topic.TRANSACTION_STATE_TOPIC_NAME -> "transaction.state.log";
      default -> "share.coordinator.state.topic";
    };
  }

  /** Logs each obstacle once, since clients retry all the time. */
  private void logOnce(String now) {
    if (!now.isEmpty() && !now.equals(obstacle)) {
      LOG.warn(now);
    }
    obstacle = now;
  }

  /** Waits for the topic, whichever node has created it. */
  private CompletionStage<Void> ready() {
    return images
        .until(image -> image.topic(topic.name()) != null, TIMEOUT_MS)
        .thenCompose(
            image -> {
              TopicImage made = image == null ? null : image.topic(topic.name());
              return made == null
                  ? CompletableFuture.completedFuture(null)
                  : readiness.await(Map.of(made.id(), made.partitions().size()), TIMEOUT_MS);
            });
  }
}
