package milena.metadata.decision;

import static milena.metadata.decision.TopicDecisions.resource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import milena.common.Amounts;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.common.config.DeliveryDelay;
import milena.common.config.LogConfig;
import milena.common.config.MirrorConfig;
import milena.common.config.MirrorConfig.StopReason;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.HiddenConfig;
import milena.metadata.MirrorOptions;
import milena.metadata.NewPartitions;
import milena.metadata.NewTopic;
import milena.metadata.PartitionImage;
import milena.metadata.PromotionOffsets;
import milena.metadata.TopicEvent;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.metadata.mirror.StoppedPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides the life of mirrored topics, from their creation or adoption to their promotion. A large
 * decision may be committed in parts, so a topic's setting always precedes its new leader epochs,
 * and repeating the command raises the remaining epochs.
 */
public record MirrorDecisions(TopicDecisions topics) {

  /** The settings of a new mirror whose source does not reveal its own. */
  public static final Map<String, String> KEEP_EVERYTHING =
      Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

  /**
   * Creates missing mirrors, and gives the others their source's partitions and settings.
   *
   * @return the first failure's error code; the other topics are changed nevertheless
   */
  public Proposal<Outcome> reconcile(
      ClusterImage image,
      String name,
      List<SourceTopic> found,
      long nowMs,
      RandomGenerator random) {
    MirrorSource source = MirrorSource.find(image, name).orElse(null);
    if (source == null) {
      return Proposal.reply(Outcome.SUCCESS);
    }
    Predicate<String> isMissing = source.missingIn(image);
    MetadataDelta delta = new MetadataDelta(image);
    PartitionPlans plans = new PartitionPlans(image, random.nextInt());
    List<String> failures = new ArrayList<>();
    Errors error = Errors.NONE;
    for (SourceTopic reported : found) {
      SourceTopic topic = withUsableSettings(image, reported);
      try {
        if (isMissing.test(topic.name())) {
          create(
              delta,
              plans,
              topic,
              newConfig(source, topic, 0, nowMs),
              source.options().topicSettings(),
              -1,
              random);
        } else {
          source
              .topic(image, topic.name())
              .filter(mirror -> mirror.needsUpdate(topic))
              .ifPresent(mirror -> update(delta, plans, mirror, topic));
        }
      } catch (ApiException e) {
        error = failures.isEmpty() ? Errors.forException(e) : error;
        failures.add(topic.name() + ": " + e.getMessage());
      }
    }
    return delta.propose(
        failures.isEmpty() ? Outcome.SUCCESS : Outcome.of(error, Amounts.firstOf(failures)));
  }

  /**
   * Drops the values that this cluster rejects, which must not keep the records from being copied.
   */
  private SourceTopic withUsableSettings(ClusterImage image, SourceTopic topic) {
    Map<String, String> usable = new HashMap<>(topic.settings());
    if (!isValid(image, usable)) {
      usable
          .entrySet()
          .removeIf(
              each ->
                  MirrorConfig.COPIED_SETTINGS.contains(each.getKey())
                      && !isValid(image, Map.of(each.getKey(), each.getValue())));
    }
    return topic.withSettings(usable);
  }

  /** They are validated as a new topic's, or the lack of a mirror's own would count as a change. */
  private boolean isValid(ClusterImage image, Map<String, String> settings) {
    return topics.rules().validate(resource(""), settings, image::config).ok();
  }

  private void create(
      MetadataDelta delta,
      PartitionPlans plans,
      SourceTopic topic,
      MirrorConfig config,
      Map<String, String> own,
      int replicationFactor,
      RandomGenerator random) {
    Map<String, String> settings = following(merged(own, KEEP_EVERYTHING), topic);
    if (MirrorTopic.isCompacted(settings)) {
      settings.remove(LogConfig.Tiering.ENABLE);
    }
    NewTopic request =
        new NewTopic(
            topic.name(), topic.partitions(), (short) replicationFactor, List.of(), settings);
    topics.create(delta, plans, delta.image(), request, random, 0, config.firstEpoch());
    store(delta, topic.name(), config);
  }

  private static MirrorConfig newConfig(
      MirrorSource source, SourceTopic topic, int ownEpoch, long nowMs) {
    int highest = Math.max(topic.highestEpoch(), ownEpoch);
    if (highest > Integer.MAX_VALUE - 2 * MirrorConfig.EPOCH_GAP) {
      throw Errors.INVALID_REQUEST.exception(
          "The leader epoch %d is too high to mirror.".formatted(highest));
    }
    return new MirrorConfig(source.name(), topic.id(), nowMs, highest + MirrorConfig.EPOCH_GAP);
  }

  private void update(
      MetadataDelta delta, PartitionPlans plans, MirrorTopic mirror, SourceTopic topic) {
    raiseEpochs(delta, mirror.topic(), mirror.config());
    if (topic.partitions() > mirror.topic().partitions().size()) {
      TopicDecisions.grow(
          delta, plans, new NewPartitions(topic.name(), topic.partitions(), Optional.empty()), 0);
    }
    replaceSettings(delta, topic.name(), following(mirror.settings(), topic));
  }

  private void replaceSettings(MetadataDelta delta, String topic, Map<String, String> settings) {
    topics
        .rules()
        .validate(resource(topic), MirrorConfig.removedFrom(settings), delta.image()::config)
        .requireOk();
    KeyDecisions.check(delta.image(), resource(topic), settings).requireOk();
    KeyDecisions.prepare(delta, resource(topic), settings);
    delta.replaceConfig(resource(topic), settings);
  }

  private static Map<String, String> following(Map<String, String> own, SourceTopic source) {
    Map<String, String> settings = merged(own, source.settings());
    if (source.hasRemovedDelayOf(own)) {
      settings.remove(DeliveryDelay.SETTING);
    }
    return settings;
  }

  /** Drops a local retention that exceeds the source's total retention, which would be invalid. */
  private static Map<String, String> merged(Map<String, String> own, Map<String, String> copied) {
    Map<String, String> settings = new HashMap<>(own);
    settings.putAll(copied);
    for (String limit : List.of("retention.ms", "retention.bytes")) {
      String total = copied.getOrDefault(limit, "");
      String local = own.get("local." + limit);
      if (local != null
          && total.matches("\\d{1,18}")
          && Long.parseLong(local.trim()) > Long.parseLong(total)) {
        settings.remove("local." + limit);
      }
    }
    return settings;
  }

  /**
   * Turns existing topics into mirrors, and resumes the copying of new ones. Their leaders verify
   * the overlap before they copy.
   */
  public Proposal<Outcome> adopt(
      ClusterImage image, String name, List<SourceTopic> found, long nowMs) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          MirrorSource source = followAgain(delta, name, found);
          found.forEach(topic -> adopt(delta, source, withUsableSettings(image, topic), nowMs));
        });
  }

  private static MirrorSource followAgain(
      MetadataDelta delta, String name, List<SourceTopic> found) {
    MirrorSource source = MirrorSource.require(delta.image(), name);
    Set<String> promoted = new HashSet<>(source.promoted());
    found.forEach(topic -> promoted.remove(topic.name()));
    SourceDecisions.store(delta, name, source.policy().selecting(source.options(), promoted, true));
    return MirrorSource.require(delta.image(), name);
  }

  /**
   * Replaces topics with empty mirrors, and holds the old ones as deleted topics.
   *
   * @param replaced the ids of the topics that the operator has chosen, so that a retry replaces
   *     none twice
   * @param restoredMs when the source was restored from a bucket, which moved its offsets; or 0
   */
  public Proposal<Outcome> recopy(
      ClusterImage image,
      String name,
      List<SourceTopic> found,
      Set<Uuid> replaced,
      long restoredMs,
      long nowMs,
      RandomGenerator random) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          MirrorSource source = followAgain(delta, name, found);
          Map<String, Long> skippedMs = new HashMap<>(source.policy().skippedMs());
          found.forEach(topic -> skippedMs.remove(topic.name()));
          SourceDecisions.store(delta, name, source.policy().withSkipped(skippedMs));
          PartitionPlans plans = new PartitionPlans(image, random.nextInt());
          for (SourceTopic topic : found) {
            TopicImage old = image.topic(topic.name());
            if (old == null || !replaced.contains(old.id())) {
              continue;
            }
            Optional<MirrorTopic> mirror =
                MirrorTopic.find(image, old.name()).filter(each -> !each.config().isPromoted());
            mirror
                .filter(each -> !each.config().source().equals(name))
                .ifPresent(other -> other.config().readOnlyError(old.name()).requireOk());
            topics.delete(image, List.of(old.id())).reply().get(0).requireOk();
            // The committed offsets since this time stay, so they must refer to the same records.
            long sinceMs =
                mirror
                    .filter(each -> each.recopyKeepsOffsets(topic, restoredMs))
                    .map(each -> each.config().sinceMs())
                    .orElse(nowMs);
            DeletedTopic aside = DeletedTopic.of(image, old, nowMs).held();
            delta.add(aside.stored());
            delta.add(new TopicEvent.TopicDeleted(old.id()));
            Map<String, String> own = new HashMap<>(source.options().topicSettings());
            own.putAll(aside.settings());
            MirrorConfig config = newConfig(source, topic, highestEpoch(old), sinceMs);
            create(
                delta,
                plans,
                withUsableSettings(image, topic),
                config,
                own,
                aside.replicationFactor(),
                random);
          }
        });
  }

  private void adopt(MetadataDelta delta, MirrorSource source, SourceTopic topic, long nowMs) {
    TopicImage own = delta.image().topic(topic.name());
    if (own == null || own.partitions().size() > topic.partitions()) {
      throw Errors.INVALID_PARTITIONS.exception(
          "The topic %s must exist here, with at most the source's %d partitions."
              .formatted(topic.name(), topic.partitions()));
    }
    Optional<MirrorTopic> earlier =
        MirrorTopic.find(delta.image(), own.name())
            .filter(mirror -> mirror.sharesOffsetsWith(topic));
    if (earlier
        .filter(mirror -> mirror.config().isPromoted() && !mirror.config().stopped().isEmpty())
        .isPresent()) {
      throw Errors.POLICY_VIOLATION.exception(
          "Cannot adopt %s, whose records differ from the source's. 'milena mirror recopy' sets them aside, and copies the topic again."
              .formatted(own.name()));
    }
    SourceTopic followed =
        earlier
            .filter(mirror -> source.options().deletionDelayMs() > 0)
            .map(mirror -> mirror.withoutShorterRetention(topic))
            .orElse(topic);
    Map<String, String> settings = following(delta.image().config(resource(own.name())), followed);
    // After a rehearsal, the groups that had moved keep their offsets.
    long sinceMs = earlier.map(mirror -> mirror.config().sinceMs()).orElse(nowMs);
    MirrorConfig config =
        MirrorConfig.in(settings)
            .filter(known -> !known.isPromoted())
            .orElseGet(() -> newConfig(source, topic, highestEpoch(own), sinceMs));
    if (!config.source().equals(source.name())) {
      config.readOnlyError(own.name()).requireOk();
    }
    settings.put(MirrorConfig.SETTING, config.encode());
    replaceSettings(delta, own.name(), settings);
    raiseEpochs(delta, own, config);
  }

  /**
   * Makes mirrors writable.
   *
   * @param pattern empty for all mirrors, which also ends the copying of new topics and ACLs
   */
  public static Proposal<Outcome> promote(
      ClusterImage image, String name, Optional<String> pattern) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          MirrorSource source = MirrorSource.require(image, name);
          List<MirrorTopic> selected = source.topics(image, pattern.orElse(".*"));
          if (selected.isEmpty() && pattern.isPresent()) {
            throw Errors.INVALID_REQUEST.exception(
                "No mirror of the source '%s' matches '%s'.".formatted(name, pattern.get()));
          }
          Set<String> promoted = new HashSet<>(source.promoted());
          selected.forEach(mirror -> promoted.add(mirror.name()));
          MirrorOptions options =
              pattern.isEmpty() ? source.options().withAcls(false) : source.options();
          boolean createsTopics = source.policy().createsTopics() && pattern.isPresent();
          SourceDecisions.store(
              delta, name, source.policy().selecting(options, promoted, createsTopics));
          for (MirrorTopic mirror : selected) {
            MirrorConfig config = mirror.config();
            if (!config.isPromoted()) {
              int epoch = Math.max(highestEpoch(mirror.topic()), config.firstEpoch()) + 1;
              config = config.promotedIn(epoch);

              store(delta, mirror.name(), config);
            }
            raiseEpochs(delta, mirror.topic(), config);
          }
        });
  }

  /** Stops partitions permanently, if their current leaders report them. */
  public static Proposal<Outcome> stop(ClusterImage image, List<StoppedPartition> reports) {
    Map<String, Map<Integer, StopReason>> byTopic = new TreeMap<>();
    for (StoppedPartition report : reports) {
      PartitionImage partition = image.partition(report.id());
      if (partition != null && partition.leaderEpoch() == report.leaderEpoch()) {
        byTopic
            .computeIfAbsent(image.topic(report.id().topicId()).name(), any -> new HashMap<>())
            .put(report.id().partition(), report.reason());
      }
    }
    MetadataDelta delta = new MetadataDelta(image);
    byTopic.forEach(
        (name, reasons) ->
            MirrorTopic.find(image, name)
                .ifPresent(mirror -> store(delta, name, mirror.config().withStopped(reasons))));
    return delta.propose(Outcome.SUCCESS);
  }

  /** Stores the first report about each promotion, because retention may raise later ones. */
  public static Proposal<Outcome> notePromotions(
      ClusterImage image, List<PromotionOffsets> reports) {
    MetadataDelta delta = new MetadataDelta(image);
    for (PromotionOffsets report : reports) {
      Optional.ofNullable(image.topic(report.topicId()))
          .flatMap(topic -> MirrorTopic.find(image, topic.name()))
          .map(MirrorTopic::config)
          .filter(
              config ->
                  config.promotionEpoch() == report.epoch()
                      && PromotionOffsets.of(image, report.topicId(), config).isEmpty())
          .ifPresent(
              config ->
                  delta.replaceConfig(
                      HiddenConfig.promotion(report.topicId()), Optional.of(report)));
    }
    return delta.propose(Outcome.SUCCESS);
  }

  /**
   * Records the mirrors whose source has removed records or tombstones before they were copied.
   *
   * @param complete the mirrors that a comparison has found to lack no tombstones
   */
  public static Proposal<Outcome> noteLosses(
      ClusterImage image,
      String name,
      List<String> skipping,
      List<String> late,
      List<String> complete,
      long nowMs) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          MirrorSource source = MirrorSource.require(image, name);
          Map<String, Long> skippedMs = new HashMap<>(source.policy().skippedMs());
          skipping.forEach(topic -> skippedMs.put(topic, nowMs));
          skippedMs.keySet().removeIf(topic -> source.topic(image, topic).isEmpty());
          SourceDecisions.store(delta, name, source.policy().withSkipped(skippedMs));
          for (String topic : Stream.concat(late.stream(), complete.stream()).toList()) {
            source
                .topic(image, topic)
                .map(MirrorTopic::config)
                .ifPresent(
                    config -> store(delta, topic, config.lackingTombstones(late.contains(topic))));
          }
        });
  }

  private static void store(MetadataDelta delta, String topic, MirrorConfig config) {
    Map<String, String> settings = new HashMap<>(delta.image().config(resource(topic)));
    settings.put(MirrorConfig.SETTING, config.encode());
    delta.replaceConfig(resource(topic), settings);
  }

  private static void raiseEpochs(MetadataDelta delta, TopicImage topic, MirrorConfig config) {
    for (int index = 0; index < topic.partitions().size(); index++) {
      PartitionImage partition = topic.partition(index);
      if (partition.leaderEpoch() < config.minEpoch()) {
        delta.add(
            new TopicEvent.PartitionChanged(
                new TopicIdPartition(topic.id(), index),
                partition.withLeaderEpoch(config.minEpoch())));
      }
    }
  }

  private static int highestEpoch(TopicImage topic) {
    return topic.partitions().stream().mapToInt(PartitionImage::leaderEpoch).max().orElseThrow();
  }
}
