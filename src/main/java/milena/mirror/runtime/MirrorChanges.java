package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.TIMEOUT_MS;
import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.broker.controller.MirrorCommands;
import milena.common.Amounts;
import milena.kafka.api.ImageWaits;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.MirrorOptions;
import milena.metadata.TopicImage;
import milena.metadata.decision.ReadableMetadata;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.api.MirrorChange;
import milena.mirror.api.MirrorQuery;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Carries out a {@link MirrorChange}, and blocks until this broker's image shows the result. */
record MirrorChanges(
    MirrorContext context, SourceFiles files, RunningSources sources, ImageWaits waits) {
  /** A committed change succeeds even if this broker does not see its effects within this time. */
  private static final int VISIBLE_MS = 5_000;

  /** Returns the adopted topics, or none for another action. */
  List<String> apply(MirrorChange change) {
    String source = change.source();
    switch (change.action()) {
      case START -> start(source, change.options());
      case PROMOTE ->
          context.commit(
              replyTo ->
                  new MirrorCommands.PromoteMirrors(source, Optional.of(change.topics()), replyTo));
      case PROMOTE_ALL ->
          context.commit(
              replyTo -> new MirrorCommands.PromoteMirrors(source, Optional.empty(), replyTo));
      case ADOPT -> {
        return adopt(source, change.topics());
      }
      case END -> {
        context.commit(replyTo -> new MirrorCommands.EndSource(source, replyTo));
        awaitImage(image -> MirrorSource.find(image, source).isEmpty());
      }
    }
    return List.of();
  }

  private void start(String name, MirrorOptions options) {
    ReadableMetadata.check(context.image(), FormatVersion.WITH_MIRRORS).requireOk();
    String clusterId = probe(name, options);
    context.commit(replyTo -> new MirrorCommands.StartSource(name, clusterId, options, replyTo));
    if (awaitImage(
        image ->
            MirrorSource.find(image, name)
                .filter(source -> source.options().equals(options))
                .isPresent())) {
      await(
          sources
              .require(name)
              .reconcileNow()
              .completeOnTimeout(null, VISIBLE_MS, TimeUnit.MILLISECONDS));
    }
  }

  /** Tries the source's file with a new client, and returns the source's cluster id. */
  private String probe(String name, MirrorOptions options) {
    try (SourceClient client = files.connect(name, anyCluster -> {})) {
      SourceQueries queries = SourceQueries.open(client, TIMEOUT_MS);
      if (options.acls()) {
        queries.acls();
      }
      return Optional.ofNullable(queries.metadata().clusterId())
          .orElseThrow(() -> new KafkaException("it has no cluster id"));
    } catch (KafkaException e) {
      throw unusable(name, e);
    }
  }

  /** The source's error code would mislead: a client would take it for this cluster's. */
  private static ApiException unusable(String source, KafkaException cause) {
    return Errors.INVALID_CONFIG.exception(
        "Cannot use the source '%s': %s".formatted(source, cause.getMessage()));
  }

  private List<String> adopt(String name, String pattern) {
    SourceClient client = sources.require(name).client();
    ClusterImage image = context.image();
    Predicate<String> isSelected =
        MirrorOptions.topicFilter(pattern).and(topic -> image.topic(topic) != null);
    List<SourceTopic> topics;
    try {
      SourceQueries queries = SourceQueries.open(client, TIMEOUT_MS);
      topics =
          queries.withSettings(
              queries.topics().stream().filter(topic -> isSelected.test(topic.name())).toList());
    } catch (KafkaException e) {
      throw unusable(name, e);
    }
    if (topics.isEmpty()) {
      throw Errors.INVALID_REQUEST.exception(
          "No topic that matches '%s' exists both here and at the source.".formatted(pattern));
    }
    List<String> names = topics.stream().map(SourceTopic::name).toList();
    requireOverlap(
        name,
        pattern,
        LedMirrors.adoptable(image, pattern).stream()
            .filter(topic -> names.contains(topic.name()))
            .toList());
    context.commit(replyTo -> new MirrorCommands.AdoptTopics(name, topics, replyTo));
    String last = names.get(names.size() - 1);
    awaitImage(
        now -> MirrorTopic.find(now, last).filter(each -> !each.config().isPromoted()).isPresent());
    return names;
  }

  private void requireOverlap(String source, String pattern, List<TopicImage> topics) {
    Map<TopicPartition, String> objections = new LinkedHashMap<>();
    for (TopicImage topic : topics) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        objections.put(
            new TopicPartition(topic.name(), index), "its leader did not complete the check");
      }
    }
    MirrorQuery query = MirrorQuery.of(MirrorQuery.Type.ADOPTION, source, pattern);
    context.askLeaders(topics.stream(), query, LedMirrors.Verdict[].class).stream()
        .flatMap(Arrays::stream)
        .forEach(
            each ->
                objections.replace(
                    new TopicPartition(each.topic(), each.index()), each.objection()));
    objections.values().removeIf(String::isEmpty);
    if (!objections.isEmpty()) {
      List<String> texts =
          objections.entrySet().stream()
              .map(each -> each.getKey() + " (" + each.getValue() + ")")
              .toList();
      throw Errors.POLICY_VIOLATION.exception(
          "Cannot adopt %s. Nothing was changed. If the logs differ, save the extra records with 'milena consume', and delete the topic to copy it again."
              .formatted(Amounts.firstOf(texts)));
    }
  }

  private boolean awaitImage(Predicate<ClusterImage> condition) {
    return await(waits.until(condition, VISIBLE_MS)) != null;
  }
}
