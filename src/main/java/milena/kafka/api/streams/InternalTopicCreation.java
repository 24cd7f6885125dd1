package milena.kafka.api.streams;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import milena.common.Keyed;
import milena.group.streams.Topology.InternalTopic;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Creates the internal topics of Kafka Streams applications on behalf of their clients. Many
 * members request the same topics until they exist, so each topic is created once, and a failed
 * creation is retried after a backoff.
 */
final class InternalTopicCreation {
  /** How long a heartbeat waits for its topics. */
  private static final int PATIENCE_MS = 1_000;

  private static final int TIMEOUT_MS = 10_000;

  /**
   * Maximum number of topics that are remembered; beyond, failures are forgotten and tried again.
   */
  private static final int ATTEMPTS_MAX = 10_000;

  private final ApiHandler<CreateTopicsRequestData> creator;
  private final BiFunction<RequestContext, List<String>, Set<String>> creatable;
  private final LongSupplier nowMs;
  private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

  /**
   * @param failure null while the topic is being created
   * @param untilMs when the topic may be tried again
   */
  private record Attempt(String failure, long untilMs) {}

  /**
   * @param creator serves CreateTopics
   * @param creatable selects the topics that a request's sender may create
   * @param nowMs a monotonic clock
   */
  InternalTopicCreation(
      ApiHandler<CreateTopicsRequestData> creator,
      BiFunction<RequestContext, List<String>, Set<String>> creatable,
      LongSupplier nowMs) {
    this.creator = creator;
    this.creatable = creatable;
    this.nowMs = nowMs;
  }

  /**
   * Creates topics. Completes, never exceptionally, when that is done or has taken a while.
   *
   * @param pauseMs after which a topic that can't be created is tried again
   * @return why topics can't be created, by name
   */
  CompletionStage<SortedMap<String, String>> create(
      RequestContext context, Collection<InternalTopic> topics, int pauseMs) {
    long now = nowMs.getAsLong();
    attempts.values().removeIf(attempt -> attempt.untilMs() <= now);
    if (attempts.size() + topics.size() > ATTEMPTS_MAX) {
      attempts.values().removeIf(attempt -> attempt.failure() != null);
    }
    SortedMap<String, String> failures = new TreeMap<>();
    Set<String> allowed =
        creatable.apply(context, topics.stream().map(InternalTopic::name).toList());
    // The creation ends before this time, unless its response gets lost.
    Attempt underWay = new Attempt(null, now + 2 * TIMEOUT_MS);
    List<InternalTopic> mine = new ArrayList<>();
    for (InternalTopic topic : topics) {
      if (!allowed.contains(topic.name())) {
        failures.put(topic.name(), "The client may not create it.");
      } else if (attempts.putIfAbsent(topic.name(), underWay) == null) {
        mine.add(topic);
      }
    }
    CompletableFuture<Void> done =
        mine.isEmpty() ? CompletableFuture.completedFuture(null) : ask(context, mine, pauseMs);
    return done.completeOnTimeout(null, PATIENCE_MS, TimeUnit.MILLISECONDS)
        .thenApply(
            created -> {
              for (String name : allowed) {
                Attempt attempt = attempts.get(name);
                if (attempt != null && attempt.failure() != null) {
                  failures.put(name, attempt.failure());
                }
              }
              return failures;
            });
  }

  private CompletableFuture<Void> ask(
      RequestContext context, List<InternalTopic> topics, int pauseMs) {
    CompletionStage<?> reply;
    try {
      reply = creator.handle(context, request(topics));
    } catch (RuntimeException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    return reply
        .<Void>handle(
            (response, failure) -> {
              long untilMs = nowMs.getAsLong() + pauseMs;
              if (failure != null) {
                String why = Errors.forException(failure).message();
                topics.forEach(topic -> attempts.put(topic.name(), new Attempt(why, untilMs)));
              } else {
                ((CreateTopicsResponseData) response)
                    .topics()
                    .forEach(result -> note(result, untilMs));
              }
              return null;
            })
        .toCompletableFuture();
  }

  private void note(CreatableTopicResult result, long untilMs) {
    Errors error = Errors.forCode(result.errorCode());
    if (error == Errors.NONE || error == Errors.TOPIC_ALREADY_EXISTS) {
      attempts.remove(result.name());
    } else {
      String why = result.errorMessage() == null ? error.message() : result.errorMessage();
      attempts.put(result.name(), new Attempt(why, untilMs));
    }
  }

  private static CreateTopicsRequestData request(List<InternalTopic> topics) {
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
    for (InternalTopic topic : topics) {
      CreatableTopic wanted =
          new CreatableTopic()
              .setName(topic.name())
              .setNumPartitions(topic.partitions())
              .setReplicationFactor(
                  topic.replicationFactor() == 0 ? -1 : topic.replicationFactor());
      topic
          .configs()
          .forEach(
              (name, value) ->
                  Keyed.add(
                      wanted.configs(), new CreatableTopicConfig().setName(name).setValue(value)));
      Keyed.add(request.topics(), wanted);
    }
    return request;
  }
}
