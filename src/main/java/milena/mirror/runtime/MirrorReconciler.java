package milena.mirror.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.broker.controller.MirrorCommands;
import milena.common.ClientText;
import milena.common.Problem;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.MirrorOptions;
import milena.metadata.mirror.AclDifference;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.core.Differences;
import milena.mirror.core.MirrorHealth;
import milena.mirror.core.MirrorReport;
import milena.mirror.core.MirrorReport.Partition;
import milena.mirror.core.MirrorReport.State;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import milena.mirror.runtime.source.SourceRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes topics, partitions, settings and ACLs follow one source, and reports what cannot follow.
 * Each round compares both clusters from scratch, and the controller checks each change again, so
 * two brokers may run rounds at once. The class is single-threaded, and blocks.
 */
final class MirrorReconciler {
  /** Keeps a command's events within one commit, unless a single topic is larger. */
  private static final int PARTITIONS_PER_COMMAND = 1_000;

  /** Skipped offsets can't be repaired, so their warning ends by itself. */
  private static final long SKIP_WARNING_MS = 86_400_000;

  /** The source logs each request that it denies. */
  private static final long PROBE_INTERVAL_MS = 60_000;

  private static final Logger LOG = LoggerFactory.getLogger(MirrorReconciler.class);

  private final MirrorContext context;
  private final SourceClient client;
  private final MirrorHealth health;
  private long reachedMs = System.currentTimeMillis();

  /** The last results, whose warnings stay while the source is unavailable. */
  private List<Difference> compared = List.of();

  private List<Difference> hidden = List.of();
  private MirrorOptions probedOptions;
  private long probedMs;

  MirrorReconciler(MirrorContext context, SourceClient client, MirrorHealth health) {
    this.context = context;
    this.client = client;
    this.health = health;
  }

  void reconcile(MirrorSource source) {
    long nowMs = System.currentTimeMillis();
    Differences losses = new Differences();
    TopicComparison comparison = new TopicComparison(source, context.image(), any -> true, losses);
    comparison.addLosses(nowMs - SKIP_WARNING_MS, Set.of());
    health.warnAbout(losses.list());
    if (source.policy().isPaused()) {
      health.add(
          Problem.Kind.MIRROR_WARNING,
          "the pause",
          "paused. Run 'milena mirror resume %s' to continue.".formatted(source.name()));
      skipRound();
      return;
    }
    try {
      SourceQueries queries = SourceQueries.open(client, MirrorResponses.TIMEOUT_MS);
      reachedMs = nowMs;
      if (comparison.isRebuilt(queries.topics())) {
        health.add(
            Problem.Kind.MIRROR,
            "the source's topics",
            "has none of the mirrored topics, so nothing is copied from it. If it was rebuilt, this cluster has the last copy: run 'milena mirror promote %s --all --force'."
                .formatted(source.name()));
        return;
      }

      // A new mirror can be read at once, so it must not arrive before its denials.
      boolean addsTopics =
          !source.options().acls()
              || attempt("ACLs, and so mirrors no new topic", () -> copyAcls(source, queries));
      attempt("topics", () -> reconcileTopics(source, queries, addsTopics));
      compare(source, queries, nowMs);
    } catch (KafkaException e) {
      if (nowMs - reachedMs >= MirrorHealth.OUTAGE_MS) {
        health.add(
            Problem.Kind.MIRROR_WARNING,
            "the connection",
            "unavailable: %s. If the move is complete, run 'milena mirror end %s'."
                .formatted(e.getMessage(), source.name()));
      }
    }
    health.warnAbout(
        Stream.concat(compared.stream(), hidden.stream())
            .filter(each -> each.stops(false))
            .toList());
  }

  /** Notes that another broker reconciles, so that a later outage is measured from now. */
  void skipRound() {
    reachedMs = System.currentTimeMillis();
    compared = List.of();
  }

  /** Returns whether the step has succeeded. */
  private boolean attempt(String subject, Runnable step) {
    try {
      step.run();
      return true;
    } catch (KafkaException e) {
      health.add(
          Problem.Kind.MIRROR_WARNING,
          subject,
          "cannot follow its " + subject + ": " + e.getMessage());
      return false;
    }
  }

  private void copyAcls(MirrorSource source, SourceQueries queries) {
    applyAcls(context, source.name(), AclDifference.of(context.image(), queries.acls()));
  }

  static void applyAcls(MirrorContext context, String source, AclDifference difference) {
    if (difference.size() > 0) {
      context.commit(replyTo -> new MirrorCommands.CopyAcls(source, difference, replyTo));
      difference
          .added()
          .forEach(
              acl ->
                  LOG.info(
                      "Copied an ACL from the source '{}': {}",
                      source,
                      ClientText.escaped(acl.toString())));
      difference
          .removed()
          .forEach(
              acl ->
                  LOG.info(
                      "Removed an ACL that the source '{}' lacks: {}",
                      source,
                      ClientText.escaped(acl.toString())));
    }
  }

  private void reconcileTopics(MirrorSource source, SourceQueries queries, boolean addsTopics) {
    ClusterImage image = context.image();
    List<SourceTopic> all = queries.topics();

    Predicate<String> isMissing = source.missingIn(image);
    List<SourceTopic> followed =
        queries.withSettings(
            all.stream()
                .filter(
                    topic ->
                        source
                            .topic(image, topic.name())
                            .map(mirror -> !mirror.config().isPromoted())
                            .orElseGet(() -> addsTopics && isMissing.test(topic.name())))
                .toList(),
            topic -> takesKey(source, image, topic));
    health.warnAbout(
        "topic settings",
        followed.stream()
            .filter(topic -> topic.settings().isEmpty())
            .map(SourceTopic::name)
            .toList(),
        "cannot read the settings of %s, so new mirrors get no retention and no compaction, and the others keep their settings. Grant DESCRIBE_CONFIGS on the source's topics.");
    List<SourceTopic> changed =
        withDelayedRetention(source, followed).stream()
            .filter(
                topic ->
                    source
                        .topic(image, topic.name())
                        .map(mirror -> mirror.needsUpdate(topic))
                        .orElse(true))
            .toList();
    send(source, withVerifiedSettings(source, changed));
  }

  /** A setting must not delete what the deletion delay keeps. */
  private List<SourceTopic> withDelayedRetention(MirrorSource source, List<SourceTopic> topics) {
    if (source.options().deletionDelayMs() == 0) {
      return topics;
    }
    ClusterImage image = context.image();
    List<SourceTopic> delayed = new ArrayList<>();
    List<String> shortened = new ArrayList<>();
    for (SourceTopic topic : topics) {
      SourceTopic kept =
          source
              .topic(image, topic.name())
              .map(mirror -> mirror.withoutShorterRetention(topic))
              .orElse(topic);
      delayed.add(kept);
      if (!kept.equals(topic)) {
        shortened.add(topic.name());
      }
    }
    health.warnAbout(
        "shorter retention",
        shortened,
        "has shortened the retention or changed the cleanup policy of %s, which is not copied. If that is intended, repeat 'milena mirror start' with --accept-retention.");
    return delayed;
  }

  /** Whether the operator has chosen neither a key nor plaintext for the topic. */
  static boolean takesKey(MirrorSource source, ClusterImage image, String topic) {
    return !source.options().topicSettings().containsKey(LogConfig.ENCRYPTION_KEY)
        && !image
            .config(new ConfigResource(ConfigResource.Type.TOPIC, topic))
            .containsKey(LogConfig.ENCRYPTION_KEY);
  }

  /**
   * Without a topic id, only the records show that a topic was recreated. Until the leaders have
   * compared them, the settings may be another topic's, and could compact the mirror.
   */
  private List<SourceTopic> withVerifiedSettings(MirrorSource source, List<SourceTopic> changed) {
    Set<String> unverified =
        changed.stream()
            .flatMap(topic -> source.topic(context.image(), topic.name()).stream())
            .filter(mirror -> mirror.config().sourceTopicId().equals(Uuid.ZERO_UUID))
            .map(MirrorTopic::name)
            .collect(Collectors.toCollection(TreeSet::new));
    if (unverified.isEmpty()) {
      return changed;
    }
    unverified.retainAll(
        survey(source).partitions().stream()
            .filter(each -> each.state() != State.PENDING)
            .filter(each -> each.state() != State.FOLLOWING || each.sourceEnd() < each.copiedEnd())
            .map(Partition::topic)
            .collect(Collectors.toSet()));
    health.warnAbout(
        "unverified settings",
        unverified,
        "the changed settings of %s are not copied until all partitions follow the source, which may have recreated the topic.");
    return changed.stream()
        .map(topic -> unverified.contains(topic.name()) ? topic.withSettings(Map.of()) : topic)
        .toList();
  }

  private MirrorReport survey(MirrorSource source) {
    MirrorQuery query =
        MirrorQuery.report(source.name(), MirrorQuery.ALL_TOPICS, MirrorQuery.BRIEF_TIMEOUT_MS);
    return new MirrorSurvey(context, query).run(client);
  }

  private void send(MirrorSource source, List<SourceTopic> changed) {
    int from = 0;
    int partitions = 0;
    for (int to = 1; to <= changed.size(); to++) {
      partitions += changed.get(to - 1).partitions();
      if (partitions >= PARTITIONS_PER_COMMAND || to == changed.size()) {
        List<SourceTopic> batch = List.copyOf(changed.subList(from, to));
        attempt(
            "topics",
            () ->
                context.commit(
                    replyTo -> new MirrorCommands.ReconcileMirrors(source.name(), batch, replyTo)));
        from = to;
        partitions = 0;
      }
    }
  }

  private void compare(MirrorSource source, SourceQueries queries, long nowMs) {
    if (!source.options().equals(probedOptions) || nowMs - probedMs >= PROBE_INTERVAL_MS) {
      Differences probed = new Differences();
      attempt(
          "permissions",
          () ->
              new SourceVisibility(source.options(), queries, probed)
                  .compare(MirrorQuery.ALL_TOPICS, true));
      hidden = probed.list();
      probedOptions = source.options();
      probedMs = nowMs;
    }
    Differences found = new Differences();
    TopicComparison topics = new TopicComparison(source, context.image(), any -> true, found);
    topics.compareTopics(queries);
    if (!source.promoted().isEmpty()) {
      MirrorReport report = survey(source);
      if (!report.sourceError().isEmpty()) {
        return;
      }
      List<Partition> promoted =
          report.partitions().stream()
              .filter(each -> each.state() == State.PROMOTED && topics.includes(each.topic()))
              .toList();
      SourceRecords.withoutLateMarkers(client, promoted)
          .forEach(each -> topics.compareRecords(each, 0));
    }
    compared = found.list();
  }
}
