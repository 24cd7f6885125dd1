package milena.metadata.decision;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import milena.common.Amounts;
import milena.common.Outcome;
import milena.common.config.ConfigRules;
import milena.common.config.MirrorConfig;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.MirrorOptions;
import milena.metadata.MirrorPolicy;
import milena.metadata.PromotionOffsets;
import milena.metadata.SecurityEvent;
import milena.metadata.mirror.AclDifference;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Decides changes of mirror sources, and of the ACLs that are copied from them. */
public final class SourceDecisions {
  /** Each source costs every broker threads, connections and fetch buffers. */
  static final int SOURCES_MAX = 16;

  private SourceDecisions() {}

  /** Adds a source, or replaces its options. */
  public static Proposal<Outcome> start(
      ClusterImage image,
      ConfigRules rules,
      String name,
      String clusterId,
      MirrorOptions options,
      long nowMs) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          validate(image, rules, options);
          Optional<MirrorSource> known = MirrorSource.find(image, name);
          if (options.acls() && known.filter(source -> source.options().acls()).isEmpty()) {
            requireOnlySourceOfAcls(image);
          }
          if (known.isEmpty()) {
            add(delta, name, clusterId, nowMs);
          } else if (!known.get().clusterId().equals(clusterId)) {
            throw Errors.INCONSISTENT_CLUSTER_ID.exception(
                "The source '%s' is the cluster %s, but its file now leads to the cluster %s."
                    .formatted(name, known.get().clusterId(), clusterId));
          }
          store(
              delta,
              name,
              known
                  .map(source -> source.policy().selecting(options, source.promoted(), true))
                  .orElseGet(
                      () ->
                          new MirrorPolicy(options, promotedEarlier(image, name, options), true)));
        });
  }

  /**
   * The selected topics that an ended source of this name has promoted. Their groups may not have
   * moved yet. Only a topic id can show that the new source has the same topic.
   */
  private static Set<String> promotedEarlier(
      ClusterImage image, String name, MirrorOptions options) {
    return image.topicIds().keySet().stream()
        .filter(options.topicFilter())
        .flatMap(topic -> MirrorTopic.find(image, topic).stream())
        .filter(topic -> topic.config().source().equals(name) && topic.config().isPromoted())
        .filter(topic -> !topic.config().sourceTopicId().equals(Uuid.ZERO_UUID))
        .map(MirrorTopic::name)
        .collect(Collectors.toSet());
  }

  /** Suspends or resumes all copying from a source. */
  public static Proposal<Outcome> pause(ClusterImage image, String name, boolean pauses) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          store(delta, name, MirrorSource.require(image, name).policy().paused(pauses));
        });
  }

  private static void add(MetadataDelta delta, String name, String clusterId, long nowMs) {
    Map<String, String> sources = new HashMap<>(HiddenConfig.MIRROR_SOURCES.in(delta.image()));
    if (sources.size() >= SOURCES_MAX) {
      throw Errors.POLICY_VIOLATION.exception(
          "A cluster can have at most %d sources. End one first.".formatted(SOURCES_MAX));
    }
    sources.put(name, clusterId);
    delta.set(HiddenConfig.Flag.MIRRORS);
    delta.replaceConfig(HiddenConfig.MIRROR_SOURCES, sources);
    // Running producers bring their ids from the source, so new ids start far above those.
    if (delta.image().nextProducerId() < nowMs) {
      delta.add(new ClusterEvent.ProducerIdsAllocated(nowMs));
    }
  }

  private static void validate(ClusterImage image, ConfigRules rules, MirrorOptions options) {

    if (options.bytesPerSecond() < 0 || options.deletionDelayMs() < 0) {
      throw Errors.INVALID_REQUEST.exception("The rate and the delay must not be negative.");
    }
    for (String setting : options.topicSettings().keySet()) {
      if (MirrorConfig.COPIED_SETTINGS.contains(setting)) {
        throw Errors.INVALID_CONFIG.exception(
            setting + " is copied from the source. Change it there, or after the promotion.");
      }
    }
    Map<String, String> settings = new HashMap<>(MirrorDecisions.KEEP_EVERYTHING);
    settings.putAll(options.topicSettings());
    ConfigResource anyTopic = TopicDecisions.resource("");
    rules.validate(anyTopic, settings, image::config).requireOk();
    KeyDecisions.check(image, anyTopic, settings).requireOk();
  }

  private static void requireOnlySourceOfAcls(ClusterImage image) {
    if (MirrorSource.all(image).stream().anyMatch(source -> source.options().acls())) {
      throw Errors.POLICY_VIOLATION.exception("Only one source can have --acls.");
    }
  }

  /** Applies a difference, unless copying has ended since it was computed. */
  public static Proposal<Outcome> copyAcls(
      ClusterImage image, String name, AclDifference difference) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          if (MirrorSource.require(image, name).options().acls()) {
            difference
                .added()
                .forEach(
                    acl ->
                        SecurityDecisions.checkCopiedHost(image, acl.entry().host()).requireOk());
            SecurityDecisions.createAcls(image, difference.added()).events().forEach(delta::add);
            difference.removed().stream()
                .filter(image.security().acls()::contains)
                .forEach(acl -> delta.add(new SecurityEvent.AclDeleted(acl)));
          }
        });
  }

  /** Removes a source whose topics are all promoted or deleted. */
  public static Proposal<Outcome> end(ClusterImage image, String name) {
    return MetadataDelta.allOrNothing(
        image,
        delta -> {
          List<String> mirrors =
              MirrorSource.require(image, name).topics(image).stream()
                  .filter(topic -> !topic.config().isPromoted() || topic.hasOutdatedEpochs())
                  .map(MirrorTopic::name)
                  .toList();
          if (!mirrors.isEmpty()) {
            throw Errors.POLICY_VIOLATION.exception(
                "The source '%s' still has mirrors: %s. Run 'milena mirror promote %s --all' first."
                    .formatted(name, Amounts.firstOf(mirrors), name));
          }
          Map<String, String> sources = new HashMap<>(HiddenConfig.MIRROR_SOURCES.in(image));
          sources.remove(name);
          delta.replaceConfig(HiddenConfig.MIRROR_SOURCES, sources);
          delta.replaceConfig(HiddenConfig.mirrorSource(name), Optional.empty());
          for (PromotionOffsets stored : PromotionOffsets.all(image)) {
            // A later source of this name would compare the remaining topics again.
            if (image.topic(stored.topicId()) == null) {
              delta.replaceConfig(HiddenConfig.promotion(stored.topicId()), Optional.empty());
            }
          }
        });
  }

  static void store(MetadataDelta delta, String name, MirrorPolicy policy) {
    delta.replaceConfig(HiddenConfig.mirrorSource(name), Optional.of(policy));
  }
}
