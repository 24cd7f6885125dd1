package milena.mirror.runtime;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import milena.broker.controller.MirrorCommands;
import milena.common.Amounts;
import milena.metadata.ClusterImage;
import milena.metadata.MirrorOptions;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.api.MirrorQuery;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Makes mirrors of topics that already exist here: it adopts their records, or sets them aside. */
record ExistingTopics(MirrorContext context, SourceFiles files, RunningSources sources) {
  /** The matching topics that exist in both clusters, except for those of {@code --except}. */
  private static List<SourceTopic> inBothClusters(
      SourceClient client, MirrorSource source, ClusterImage image, String pattern) {
    Predicate<String> isSelected =
        MirrorOptions.topicFilter(pattern)
            .and(source.options().exceptFilter().negate())
            .and(topic -> image.topic(topic) != null);
    List<SourceTopic> topics = SourceTopics.read(client, source, image, isSelected);
    if (topics.isEmpty()) {
      throw Errors.INVALID_REQUEST.exception(
          "No topic that matches '%s' exists both here and at the source, apart from those of --except."
              .formatted(pattern));
    }
    return topics;
  }

  List<String> recopy(String name, String pattern, boolean isConfirmed) {
    ClusterImage image = context.image();
    MirrorSource source = MirrorSource.requireRunning(image, name);
    AtomicLong restoredMs = new AtomicLong();
    List<SourceTopic> topics;
    // The running client rejects a restored source, for which this command is the remedy.
    try (SourceClient client =
        files.connect(
            name,
            metadata -> restoredMs.set(SourceIdentity.restoredMs(source.clusterId(), metadata)))) {
      topics = inBothClusters(client, source, image, pattern);
    }
    List<String> unselected =
        topics.stream()
            .map(SourceTopic::name)
            .filter(source.options().topicFilter().negate())
            .filter(topic -> source.topic(image, topic).isEmpty())
            .toList();
    if (!unselected.isEmpty()) {
      throw Errors.POLICY_VIOLATION.exception(
          "The source's --topics don't select %s. Nothing was changed."
              .formatted(Amounts.firstOf(unselected)));
    }
    if (isConfirmed) {
      Set<Uuid> ids =
          topics.stream().map(topic -> image.topic(topic.name()).id()).collect(Collectors.toSet());
      context.commit(
          replyTo -> new MirrorCommands.RecopyTopics(name, topics, ids, restoredMs.get(), replyTo));
      context.awaitImage(now -> ids.stream().allMatch(id -> now.topic(id) == null));
    }
    return topics.stream().map(topic -> recopyRemark(image, topic, restoredMs.get())).toList();
  }

  private static String recopyRemark(ClusterImage image, SourceTopic topic, long restoredMs) {
    boolean keepsOffsets =
        MirrorTopic.find(image, topic.name())
            .filter(mirror -> mirror.recopyKeepsOffsets(topic, restoredMs))
            .isPresent();
    return "%s: its records are set aside with the id %s, and its committed offsets are %s."
        .formatted(
            topic.name(),
            image.topic(topic.name()).id(),
            keepsOffsets
                ? "kept"
                : "replaced by the source's, because they may refer to other records");
  }

  List<String> adopt(String name, String pattern) {
    ClusterImage image = context.image();
    List<SourceTopic> topics =
        inBothClusters(
            sources.require(name).client(), MirrorSource.require(image, name), image, pattern);
    List<String> names = topics.stream().map(SourceTopic::name).toList();
    requireOverlap(
        name,
        pattern,
        LedMirrors.adoptable(image, pattern).stream()
            .filter(topic -> names.contains(topic.name()))
            .toList());
    context.commit(replyTo -> new MirrorCommands.AdoptTopics(name, topics, replyTo));
    String last = names.get(names.size() - 1);
    context.awaitImage(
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
          "Cannot adopt %s. Nothing was changed. If the logs differ, the extra records exist only here. While producers write here, keep the topic, and resend what only the source has. To give this cluster's records up instead, run 'milena mirror recopy'."
              .formatted(Amounts.firstOf(texts)));
    }
  }
}
