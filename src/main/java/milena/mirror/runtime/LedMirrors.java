package milena.mirror.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.common.config.MirrorConfig;
import milena.metadata.ClusterImage;
import milena.metadata.MirrorOptions;
import milena.metadata.PromotionOffsets;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.MirrorReport.Partition;
import milena.mirror.core.MirrorReport.State;
import milena.mirror.core.MirrorStatus;
import milena.mirror.runtime.source.AdoptionCheck;
import milena.mirror.runtime.source.MirrorReads;
import milena.mirror.runtime.source.MirrorResponses;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Serves other brokers' queries about the partitions that this broker leads. It may block. */
record LedMirrors(MirrorContext context, RunningSource running) {
  /** Limits the memory of the fetches that check an adoption. */
  private static final int CHECKS_AT_ONCE = 16;

  private static final long STARTS_TIMEOUT_MS = 2_000;

  List<Partition> describe(MirrorQuery query) {
    ClusterImage image = context.image();
    Map<TopicPartition, MirrorStatus> statuses = running.status();
    List<CompletableFuture<Partition>> described = new ArrayList<>();
    MirrorSource source = MirrorSource.require(image, query.source());
    for (MirrorTopic mirror : source.topics(image, query.subject())) {
      context
          .led(mirror.topic())
          .forEach(
              replica ->
                  described.add(
                      describe(
                          mirror.config(),
                          replica,
                          statuses.get(replica.view().name()),
                          source.policy().isPaused(),
                          query.showsLosses())));
    }
    return described.stream().map(MirrorResponses::await).toList();
  }

  /**
   * @param status null if the fetchers have not found the partition yet, or no longer copy it
   */
  private CompletableFuture<Partition> describe(
      MirrorConfig config,
      PartitionHandle replica,
      MirrorStatus status,
      boolean isPaused,
      boolean readsLastRecord) {
    PartitionView view = replica.view();
    int index = view.id().partition();
    State state = State.CHECKING;
    String reason = "";
    long end = view.highWatermark();
    long lagMs = -1;
    if (config.isPromoted()) {
      List<Long> stored = PromotionOffsets.of(context.image(), view.id().topicId(), config);
      long promotionOffset =
          view.promotionOffset() >= 0 && index < stored.size()
              ? stored.get(index)
              : view.promotionOffset();
      state = promotionOffset < 0 ? State.PROMOTING : State.PROMOTED;
      end = promotionOffset < 0 ? end : promotionOffset;
      reason = config.stopped().containsKey(index) ? config.stopped().get(index).text() : "";
    } else if (isPaused && status == null) {
      state = State.WAITING;
      reason = "paused";
    } else if (status != null) {
      state = State.valueOf(status.state().name());
      reason = status.reason();
      lagMs = Math.max(0, System.currentTimeMillis() - status.caughtUpMs());
    }
    Partition partition =
        new Partition(
            view.name().topic(),
            index,
            state,
            reason,
            end,
            lagMs,
            -1,
            -1,
            -1,
            view.log().logStartOffset(),
            -1);
    return readsLastRecord
        ? MirrorReads.lastTimestampBefore(replica, end, context.blocking())
            .thenApply(partition::withLastRecord)
        : CompletableFuture.completedFuture(partition);
  }

  /** Whether a promoted partition may have had records of its own. */
  private boolean hasOwnOffsets(PartitionView view) {
    return view.log()
        .mirror()
        .filter(MirrorConfig::isPromoted)
        .map(config -> PromotionOffsets.of(context.image(), view.id().topicId(), config))
        .filter(
            stored ->
                view.id().partition() >= stored.size()
                    || stored.get(view.id().partition()) < view.highWatermark())
        .isPresent();
  }

  /** The objection to adopting a partition; empty if there is none. */
  record Verdict(String topic, int index, String objection) {}

  List<Verdict> checkAdoption(String pattern) {
    List<PartitionHandle> replicas =
        adoptable(context.image(), pattern).stream().flatMap(context::led).toList();
    Map<TopicPartition, Long> sourceStarts = sourceStartsOf(replicas);
    List<CompletableFuture<Verdict>> checks = new ArrayList<>();
    for (PartitionHandle replica : replicas) {
      if (checks.size() >= CHECKS_AT_ONCE) {
        MirrorResponses.await(checks.get(checks.size() - CHECKS_AT_ONCE));
      }
      TopicPartition name = replica.view().name();
      checks.add(
          AdoptionCheck.run(
                  running.client(),
                  replica,
                  sourceStarts.getOrDefault(name, 0L),
                  hasOwnOffsets(replica.view()),
                  context.blocking())
              .thenApply(
                  objection -> new Verdict(name.topic(), name.partition(), objection.orElse(""))));
    }
    return checks.stream().map(MirrorResponses::await).toList();
  }

  private Map<TopicPartition, Long> sourceStartsOf(List<PartitionHandle> replicas) {
    Set<String> topics =
        replicas.stream().map(each -> each.view().name().topic()).collect(Collectors.toSet());
    return running
        .client()
        .metadata(List.copyOf(topics))
        .thenCompose(
            metadata ->
                new SourceQueries(running.client(), metadata)
                    .offsets(
                        topics,
                        ListOffsetsRequest.EARLIEST_TIMESTAMP,
                        IsolationLevel.READ_UNCOMMITTED,
                        STARTS_TIMEOUT_MS))
        .orTimeout(STARTS_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .exceptionally(reportedByTheCheck -> Map.of())
        .join();
  }

  /** The matching topics that are neither internal nor mirrors. */
  static List<TopicImage> adoptable(ClusterImage image, String pattern) {
    return image.topicIds().keySet().stream()
        .filter(MirrorOptions.topicFilter(pattern))
        .filter(
            name ->
                MirrorTopic.find(image, name).map(each -> each.config().isPromoted()).orElse(true))
        .sorted()
        .map(image::topic)
        .toList();
  }
}
