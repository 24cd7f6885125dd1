package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.broker.controller.MirrorCommands;
import milena.metadata.ClusterImage;
import milena.metadata.MirrorOptions;
import milena.metadata.PromotionOffsets;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.MirrorHealth;
import milena.mirror.core.MirrorReport;
import milena.mirror.core.MirrorReport.Partition;
import milena.mirror.core.MirrorReport.State;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Time;

/**
 * Builds one {@link MirrorReport}, from the leaders' states and the source's offsets. It blocks.
 */
final class MirrorSurvey {
  private final MirrorContext context;
  private final MirrorQuery query;
  private final ClusterImage image;
  private final MirrorSource source;
  private final Map<TopicPartition, Partition> partitions =
      new TreeMap<>(
          Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));

  MirrorSurvey(MirrorContext context, MirrorQuery query) {
    this.context = context;
    this.query = query;
    this.image = context.image();
    this.source = MirrorSource.require(image, query.source());
  }

  MirrorReport run(SourceClient client) {
    List<MirrorTopic> mirrors = source.topics(image, query.subject());
    askLeaders(mirrors);
    storePromotionOffsets(mirrors);
    String sourceError = "";
    if (query.sourceTimeoutMs() > 0) {
      try {
        askSource(client, Math.min(query.sourceTimeoutMs(), MirrorResponses.TIMEOUT_MS));
      } catch (KafkaException e) {
        sourceError = SourceClient.reason(e);
      }
    }
    return new MirrorReport(
        source.name(),
        source.clusterId(),
        sourceError,
        List.copyOf(partitions.values()),
        MirrorHealth.textsOf(source.name(), context.problems()));
  }

  private void askLeaders(List<MirrorTopic> mirrors) {
    for (MirrorTopic mirror : mirrors) {
      addAbsent(
          mirror.name(),
          mirror.topic().partitions().size(),
          State.OFFLINE,
          "no leader in this cluster responds");
    }
    MirrorQuery ofLeader =
        new MirrorQuery(
            MirrorQuery.Type.LED_PARTITIONS,
            source.name(),
            query.subject(),
            0,
            query.showsLosses());
    context
        .askLeaders(mirrors.stream().map(MirrorTopic::topic), ofLeader, Partition[].class)
        .stream()
        .flatMap(Arrays::stream)
        .forEach(partition -> partitions.replace(partition.name(), partition));
  }

  /** The next survey repeats this if the controller does not commit it. */
  private void storePromotionOffsets(List<MirrorTopic> mirrors) {
    List<PromotionOffsets> found = new ArrayList<>();
    for (MirrorTopic mirror : mirrors) {
      List<Partition> own =
          IntStream.range(0, mirror.topic().partitions().size())
              .mapToObj(index -> partitions.get(new TopicPartition(mirror.name(), index)))
              .toList();
      if (own.stream().allMatch(each -> each.state() == State.PROMOTED)
          && PromotionOffsets.of(image, mirror.topic().id(), mirror.config()).isEmpty()) {
        found.add(
            new PromotionOffsets(
                mirror.topic().id(),
                mirror.config().promotionEpoch(),
                own.stream().map(Partition::copiedEnd).toList()));
      }
    }
    if (!found.isEmpty()) {
      context
          .controller()
          .<MirrorCommands.MirrorsChanged>ask(
              MirrorResponses.TIMEOUT_MS,
              replyTo -> new MirrorCommands.NotePromotions(found, replyTo));
    }
  }

  private void askSource(SourceClient client, long timeoutMs) {
    long deadlineMs = Time.SYSTEM.hiResClockMs() + timeoutMs;
    SourceQueries queries = SourceQueries.open(client, timeoutMs);
    Set<String> topics = addPending(queries.topics());
    long remainingMs = deadlineMs - Time.SYSTEM.hiResClockMs();
    Set<String> trimmed =
        partitions.values().stream()
            .filter(each -> each.start() > 0)
            .map(Partition::topic)
            .filter(topics::contains)
            .collect(Collectors.toSet());
    var startRequest =
        queries.offsets(
            trimmed,
            ListOffsetsRequest.EARLIEST_TIMESTAMP,
            IsolationLevel.READ_UNCOMMITTED,
            remainingMs);
    var stableRequest = queries.ends(topics, IsolationLevel.READ_COMMITTED, remainingMs);
    Map<TopicPartition, Long> ends =
        await(queries.ends(topics, IsolationLevel.READ_UNCOMMITTED, remainingMs));
    Map<TopicPartition, Long> stableEnds = await(stableRequest);
    Map<TopicPartition, Long> starts = await(startRequest);
    partitions.replaceAll(
        (name, partition) ->
            partition.withSourceOffsets(
                starts.getOrDefault(name, -1L),
                ends.getOrDefault(name, -1L),
                stableEnds.getOrDefault(name, -1L)));
  }

  /** Adds the partitions that only the source has, and returns the topics that are followed. */
  private Set<String> addPending(List<SourceTopic> ofSource) {
    Predicate<String> isRequested = MirrorOptions.filter(query.subject());
    Predicate<String> isMissing =
        query.showsLosses() ? source.uncopiedIn(image) : source.missingIn(image);
    Set<String> followed = new HashSet<>();
    for (SourceTopic topic : ofSource) {
      Optional<MirrorTopic> mirror =
          source.topic(image, topic.name()).filter(each -> each.isCopyOf(topic));
      if (isRequested.test(topic.name()) && (mirror.isPresent() || isMissing.test(topic.name()))) {
        followed.add(topic.name());
        boolean isPromoted = mirror.isPresent() && mirror.get().config().isPromoted();
        if (query.showsLosses() || !isPromoted) {
          addAbsent(
              topic.name(),
              topic.partitions(),
              State.PENDING,
              isPromoted
                  ? "the topic was promoted without this partition; see 'milena mirror adopt'"
                  : "not created in this cluster yet");
        }
      }
    }
    return followed;
  }

  private void addAbsent(String topic, int count, State state, String reason) {
    for (int index = 0; index < count; index++) {
      partitions.putIfAbsent(
          new TopicPartition(topic, index), Partition.unknown(topic, index, state, reason));
    }
  }
}
