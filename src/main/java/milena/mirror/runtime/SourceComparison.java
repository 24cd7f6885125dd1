package milena.mirror.runtime;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.broker.controller.MirrorCommands;
import milena.metadata.ClusterImage;
import milena.metadata.MirrorOptions;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.mirror.SourceTopic;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Difference.Verdict;
import milena.mirror.core.Differences;
import milena.mirror.core.MirrorReport;
import milena.mirror.core.MirrorReport.Partition;
import milena.mirror.runtime.offsets.GroupDifferences;
import milena.mirror.runtime.offsets.GroupProgress;
import milena.mirror.runtime.offsets.OffsetCopier;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import milena.mirror.runtime.source.SourceRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/**
 * Compares this cluster with a source, and gives each difference its verdict. Every step of a
 * migration depends on this one comparison. It blocks.
 */
final class SourceComparison {
  /** How long a mirror may take to reach the source's ends, and to be compared with it. */
  private static final int PART_TIMEOUT_MS = 5_000;

  private static final long POLL_MS = 250;

  private final MirrorContext context;
  private final MirrorQuery query;
  private final SourceClient client;
  private final ClusterImage image;
  private final MirrorSource source;
  private final MirroredGroups groups;
  private final Differences found = new Differences();
  private final Map<TopicPartition, Long> targetEnds = new HashMap<>();
  private int groupCount;

  SourceComparison(MirrorContext context, MirrorQuery query, SourceClient client) {
    this.context = context;
    this.query = query;
    this.client = client;
    this.image = context.image();
    this.source = MirrorSource.require(image, query.source());
    this.groups = new MirroredGroups(context, source, client);
  }

  /** Compares the topics that match the query's subject, and their groups. */
  List<Difference> ofTopics() {
    TopicComparison topics =
        new TopicComparison(source, image, MirrorOptions.filter(query.subject()), found);
    List<MirrorTopic> mirrors = topics.mirrors();
    Set<String> withAllTombstones = new HashSet<>();
    attempt(
        Kind.UNKNOWN,
        mirrors.stream().allMatch(each -> each.config().isPromoted())
            ? Verdict.ACCEPTABLE
            : Verdict.BLOCKING,
        "the clusters",
        () -> {
          SourceQueries queries =
              SourceQueries.open(
                  client, Math.min(query.sourceTimeoutMs(), MirrorResponses.TIMEOUT_MS));
          topics.compareTopics(queries);
          attempt(
              Kind.UNKNOWN,
              Verdict.ACCEPTABLE,
              "groups",
              () -> groupCount = groups.compare(topics::includes, found));
          if (groupCount == 0 && query.showsLosses()) {
            Difference none = Difference.NO_GROUPS;
            found.add(none.kind(), none.verdict(), "", none.text());
          }
          compareVisibility(queries, query.subject(), true);
          var settings = new SettingsComparison(context, image, source, queries, found);
          attempt(
              Kind.UNKNOWN,
              Verdict.ACCEPTABLE,
              "topic settings",
              () -> settings.compareSettings(topics));
          settings.compareSchemas(topics);
          AclComparison acls = acls(mirrors);
          if (query.showsLosses() || acls.verdict() != Verdict.NOTE) {
            attempt(Kind.ACCESS, acls.verdict(), "ACLs", () -> acls.compare(queries.acls()));
          }
          if (query.showsLosses()) {
            attempt(Kind.ACCESS, Verdict.NOTE, "users", settings::compareUsers);
            attempt(Kind.ACCESS, Verdict.NOTE, "quotas", settings::compareQuotas);
          }
          // The end offsets come late, so that a producer has little time to write unnoticed.
          List<Partition> partitions = awaitEnds(topics);
          compareRecords(queries, topics, partitions);
          if (partitions.isEmpty() && mirrors.isEmpty()) {
            found.add(
                Kind.TOPIC,
                "",
                "no topic was compared. Check --topics, and the permissions of the mirror's user.");
          } else if (!found.isBlocking()) {
            withAllTombstones.addAll(clearTombstoneWarnings(topics));
          }
        });
    topics.addLosses(0, withAllTombstones);
    return found.list();
  }

  /** Compares only the ACLs, and waits briefly for a source that may be down. */
  List<Difference> ofAcls() {
    AclComparison acls =
        acls(
            new TopicComparison(source, image, MirrorOptions.filter(query.subject()), found)
                .mirrors());
    try {
      if (acls.verdict() != Verdict.NOTE) {
        acls.compare(SourceQueries.acls(client, query.sourceTimeoutMs()));
      }
    } catch (SecurityDisabledException | UnsupportedVersionException hasNone) {
      return List.of();
    } catch (KafkaException e) {
      acls.addUncompared();
    }
    return found.list();
  }

  private AclComparison acls(List<MirrorTopic> mirrors) {
    return new AclComparison(image, context.hasAuthorizer(), source.options(), mirrors, found);
  }

  /** Compares the group that is the query's subject, and the topics in which it has committed. */
  GroupProgress ofGroup() {
    String group = query.subject();
    if (Utils.utf8Length(group) > Short.MAX_VALUE || !source.options().groupFilter().test(group)) {
      throw Errors.INVALID_GROUP_ID.exception(
          "The offsets of this group are not copied. Repeat 'milena mirror start' with --groups that match it.");
    }
    // Commits in a topic that differs as a whole are never copied, so they must not block.
    TopicComparison all = new TopicComparison(source, image, any -> true, new Differences());
    OffsetCopier copier = groups.copier(new GroupDifferences(found, all::includes, true));
    Map<String, String> configs = new HashMap<>();
    attempt(
        Kind.UNKNOWN,
        Verdict.BLOCKING,
        "the group",
        () -> {
          SourceQueries queries = SourceQueries.open(client, MirrorResponses.TIMEOUT_MS);
          all.compareTopics(queries);
          copier.copyGroup(group);
          if (found.isBlocking()) {
            return;
          }
          groupCount = 1;
          configs.putAll(groups.overridesAtSource(Stream.of(group)).getOrDefault(group, Map.of()));
          TopicComparison topics =
              new TopicComparison(source, image, copier.topics()::contains, found);
          topics.compareTopics(queries);
          compareVisibility(queries, MirrorQuery.ALL_TOPICS, false);
          compareRecords(
              queries, topics, survey(topics, MirrorQuery.ALL_TOPICS, MirrorResponses.TIMEOUT_MS));
        });
    return new GroupProgress(copier.hasOffsets(), configs, found.list());
  }

  private void attempt(Kind kind, Verdict ofFailure, String subject, Runnable part) {
    try {
      part.run();
    } catch (KafkaException e) {
      boolean hasNone =
          e instanceof SecurityDisabledException || e instanceof UnsupportedVersionException;
      if (kind == Kind.UNKNOWN || !hasNone) {
        found.add(
            kind,
            ofFailure,
            SourceClient.reason(e).replaceFirst("\\.$", ""),
            "cannot compare " + subject + ": %s.");
      }
    }
  }

  private void compareVisibility(SourceQueries queries, String topics, boolean withGroups) {
    attempt(
        Kind.UNKNOWN,
        Verdict.ACCEPTABLE,
        "permissions",
        () -> new SourceVisibility(source.options(), queries, found).compare(topics, withGroups));
  }

  private List<Partition> survey(TopicComparison topics, String pattern, int timeoutMs) {
    MirrorQuery ends = MirrorQuery.report(source.name(), pattern, timeoutMs).withLosses();
    MirrorReport report = new MirrorSurvey(context, ends).run(client);
    if (!report.sourceError().isEmpty()) {
      throw new KafkaException(report.sourceError());
    }
    return report.partitions().stream().filter(each -> topics.includes(each.topic())).toList();
  }

  /** A busy mirror is never at the source's current end, so it must reach the first one seen. */
  private List<Partition> awaitEnds(TopicComparison topics) {
    long deadlineMs = Time.SYSTEM.hiResClockMs() + partTimeoutMs();
    while (true) {
      List<Partition> partitions = survey(topics, query.subject(), query.sourceTimeoutMs());
      partitions.stream()
          .filter(each -> each.sourceEnd() >= 0)
          .forEach(each -> targetEnds.putIfAbsent(each.name(), each.sourceEnd()));
      if (partitions.stream()
              .noneMatch(each -> topics.isBehind(each, targetEnds.getOrDefault(each.name(), 0L)))
          || Time.SYSTEM.hiResClockMs() >= deadlineMs) {
        return partitions;
      }
      Time.SYSTEM.sleep(POLL_MS);
    }
  }

  private int partTimeoutMs() {
    return Math.min(query.sourceTimeoutMs(), PART_TIMEOUT_MS);
  }

  private void compareRecords(
      SourceQueries queries, TopicComparison topics, List<Partition> partitions) {
    for (Partition each : SourceRecords.withoutLateMarkers(client, partitions)) {
      long targetEnd = targetEnds.getOrDefault(each.name(), 0L);
      // A group that has moved waits for records that are still being copied.
      if (query.type() != MirrorQuery.Type.GROUP || !topics.isBehind(each, targetEnd)) {
        topics.compareRecords(each, targetEnd);
      }
    }
    for (Partition each : partitions) {
      if (each.startsLate()) {
        found.add(
            Kind.SKIPPED_OFFSETS,
            "%s (offsets %d-%d)".formatted(each.name(), each.sourceStart(), each.deletedEnd() - 1),
            "the source has early records that were deleted here: %s. If they are needed, save them with 'milena consume'.");
      }
    }
    found.add(
        Kind.ACCESS,
        "topics: %d of the %d that the source shows; partitions: %d; groups: %d"
            .formatted(
                partitions.stream().map(Partition::topic).distinct().count(),
                queries.topics().stream()
                    .map(SourceTopic::name)
                    .filter(MirrorOptions.topicFilter(MirrorQuery.ALL_TOPICS))
                    .count(),
                partitions.size(),
                groupCount),
        "compared %s.");
  }

  /** Compares the records of the topics that may lack tombstones, and returns those that don't. */
  private List<String> clearTombstoneWarnings(TopicComparison topics) {
    List<TopicImage> suspects =
        topics.mirrors().stream()
            .filter(each -> each.config().mayLackTombstones())
            .map(MirrorTopic::topic)
            .toList();
    MirrorQuery ofLeader =
        new MirrorQuery(
            MirrorQuery.Type.LED_TOMBSTONES,
            source.name(),
            query.subject(),
            partTimeoutMs(),
            false);
    Set<String> cleared =
        context.askLeaders(suspects.stream(), ofLeader, String[].class).stream()
            .flatMap(Arrays::stream)
            .collect(Collectors.toSet());
    List<String> complete =
        suspects.stream()
            .filter(
                topic ->
                    IntStream.range(0, topic.partitions().size())
                        .allMatch(index -> cleared.contains(topic.name() + "-" + index)))
            .map(TopicImage::name)
            .toList();
    if (!complete.isEmpty()) {
      context.commit(
          replyTo ->
              new MirrorCommands.NoteLosses(
                  source.name(), List.of(), List.of(), complete, replyTo));
    }
    return complete;
  }
}
