package milena.metadata.decision;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import milena.common.Outcome;
import milena.common.Platform;
import milena.common.config.ConfigRules;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.CreatedTopic;
import milena.metadata.DeletedTopic;
import milena.metadata.NewPartitions;
import milena.metadata.NewTopic;
import milena.metadata.PartitionImage;
import milena.metadata.Rollback;
import milena.metadata.TopicEvent;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.ownership.RemoteMetadataTopic;
import milena.metadata.ownership.TopicOwnership;
import milena.metadata.ownership.ValidationSupport;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides creation and deletion of topics, and new partitions. Each topic of a request succeeds or
 * fails separately; all successful ones are committed together.
 */
public record TopicDecisions(TopicDefaults defaults, ConfigRules rules, Policies policies) {
  /** Kafka's limit of partitions per request, which also limits the size of a commit. */
  private static final int MAX_PARTITIONS_PER_REQUEST = 10_000;

  /** Defaults for values that the client leaves open. */
  public record TopicDefaults(int partitions, short replicationFactor) {}

  /**
   * Creates topics.
   *
   * @param random for topic ids and placement
   */
  public Proposal<List<CreatedTopic>> create(
      ClusterImage image, List<NewTopic> wanted, RandomGenerator random) {
    MetadataDelta delta = new MetadataDelta(image);
    PartitionPlans plans = new PartitionPlans(image, random.nextInt());
    List<CreatedTopic> responses = new ArrayList<>(wanted.size());
    int made = 0;
    for (NewTopic topic : wanted) {
      try {
        CreatedTopic created = create(delta, plans, image, topic, random, made, 0);
        made += created.partitions();
        responses.add(created);
      } catch (ApiException rejection) {
        responses.add(CreatedTopic.failed(topic.name(), Outcome.of(rejection)));
      }
    }
    return delta.propose(List.copyOf(responses));
  }

  CreatedTopic create(
      MetadataDelta delta,
      PartitionPlans plans,
      ClusterImage before,
      NewTopic request,
      RandomGenerator random,
      int madeBefore,
      int leaderEpoch) {
    Optional<Undeletion> undeletion =
        Optional.ofNullable(request.configs().get(DeletedTopic.UNDELETE))
            .map(id -> Undeletion.of(delta.image(), request));
    NewTopic topic = undeletion.map(each -> each.topic(before)).orElse(request);
    requireFreeName(delta.image(), before, topic.name());
    Map<String, String> settings = settings(delta.image(), topic);
    int requested = topic.assignments().isEmpty() ? topic.partitions() : topic.assignments().size();
    requireRoom(madeBefore + Math.max(requested, 1));
    List<PartitionImage> partitions =
        undeletion
            .map(each -> each.partitions(before, () -> placed(plans, topic)))
            .orElseGet(
                () -> topic.assignments().isEmpty() ? placed(plans, topic) : byHand(plans, topic));
    TopicOwnership.check(topic.name(), partitions.size(), settings).requireOk();
    ValidationSupport.check(delta.image(), Map.of(), settings).requireOk();
    policies.onCreation(topic, partitions).requireOk();
    Uuid id;
    if (undeletion.isPresent()) {
      id = undeletion.get().deleted().id();
      delta.add(undeletion.get().deleted().removed());
    } else {
      id = newId(delta.image(), random);
      partitions = startingIn(leaderEpoch, partitions);
    }
    KeyDecisions.prepare(delta, resource(topic.name()), settings);
    delta.add(new TopicEvent.TopicCreated(id, topic.name(), partitions));
    undeletion.ifPresent(each -> each.startRecovery(delta));
    if (!settings.isEmpty()) {
      delta.add(new ClusterEvent.ConfigsReplaced(resource(topic.name()), settings));
    }
    return new CreatedTopic(
        topic.name(),
        id,
        Outcome.SUCCESS,
        partitions.size(),
        (short) partitions.get(0).replicas().size(),
        settings);
  }

  /** As in Kafka, names of one request don't collide: only those of the image before it count. */
  private static void requireFreeName(ClusterImage image, ClusterImage before, String name) {
    Topic.validate(name);
    if (image.topic(name) != null) {
      throw Errors.TOPIC_ALREADY_EXISTS.exception("Topic '" + name + "' already exists.");
    }
    requireOwnDirectory(image, name, Platform.current());
    // Metrics can't tell dots from underscores.
    String unified = Topic.unifyCollisionChars(name);
    if (before.totals().unifiedNames().containsKey(unified)) {
      String other =
          before.topicIds().keySet().stream()
              .filter(each -> Topic.unifyCollisionChars(each).equals(unified))
              .findAny()
              .orElseThrow();
      throw Errors.INVALID_TOPIC_EXCEPTION.exception(
          "Topic '" + name + "' collides with existing topic: " + other);
    }
  }

  /** Two topics in one directory would destroy each other's records. */
  private static void requireOwnDirectory(ClusterImage image, String name, Platform platform) {
    if (platform.isReservedFileName(name)) {
      throw Errors.INVALID_TOPIC_EXCEPTION.exception(
          "Topic '" + name + "' can't be stored: Windows reserves this name for a device.");
    }
    if (platform.ignoresCase()) {
      for (String other : image.topicIds().keySet()) {
        if (other.equalsIgnoreCase(name)) {
          throw Errors.INVALID_TOPIC_EXCEPTION.exception(
              "Topic '%s' collides with existing topic: %s. File names ignore case on this system."
                  .formatted(name, other));
        }
      }
    }
  }

  private Map<String, String> settings(ClusterImage image, NewTopic topic) {
    if (topic.configs().isEmpty()) {
      return Map.of();
    }
    ConfigResource resource = resource(topic.name());
    rules.validate(resource, topic.configs(), image::config).requireOk();
    KeyDecisions.check(image, resource, topic.configs()).requireOk();
    policies.onAlteration(resource, topic.configs()).requireOk();
    Map<String, String> settings = new HashMap<>(topic.configs());
    settings.values().removeIf(value -> value == null);
    return settings;
  }

  private List<PartitionImage> placed(PartitionPlans plans, NewTopic topic) {
    if (topic.replicationFactor() < -1 || topic.replicationFactor() == 0) {
      throw Errors.INVALID_REPLICATION_FACTOR.exception(
          "Replication factor must be larger than 0, or -1 to use the default value.");
    }
    if (topic.partitions() < -1 || topic.partitions() == 0) {
      throw Errors.INVALID_PARTITIONS.exception(
          "Number of partitions was set to an invalid non-positive value.");
    }
    return plans.placed(
        List.of(),
        topic.partitions() == -1 ? defaults.partitions() : topic.partitions(),
        topic.replicationFactor() == -1 ? defaults.replicationFactor() : topic.replicationFactor());
  }

  private static List<PartitionImage> byHand(PartitionPlans plans, NewTopic topic) {
    if (topic.replicationFactor() != -1) {
      throw Errors.INVALID_REQUEST.exception(
          "With a replica assignment, the replication factor must be -1.");
    }
    if (topic.partitions() != -1) {
      throw Errors.INVALID_REQUEST.exception(
          "With a replica assignment, the number of partitions must be -1.");
    }
    int replicationFactor = topic.assignments().get(0).brokers().size();
    Map<Integer, PartitionImage> byIndex = new TreeMap<>();
    for (NewTopic.Assignment assignment : topic.assignments()) {
      int index = assignment.partition();
      PartitionImage partition = plans.byHand(index, assignment.brokers(), replicationFactor);
      if (byIndex.put(index, partition) != null) {
        throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
            "The replica assignment lists partition " + index + " twice.");
      }
    }
    for (int i = 0; i < byIndex.size(); i++) {
      if (!byIndex.containsKey(i)) {
        throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
            "partitions should be a consecutive 0-based integer sequence");
      }
    }
    return List.copyOf(byIndex.values());
  }

  public Proposal<List<Outcome>> delete(ClusterImage image, List<Uuid> ids) {
    MetadataDelta delta = new MetadataDelta(image);
    return delta.proposeEach(
        ids,
        id -> {
          if (delta.image().topic(id) == null) {
            return Outcome.of(Errors.UNKNOWN_TOPIC_ID);
          }
          if (TopicOwnership.isOwned(image, image.topic(id).name())) {
            return TopicOwnership.PROTECTED;
          }
          if (RemoteMetadataTopic.isNeeded(delta.image(), image.topic(id).name())) {
            return RemoteMetadataTopic.PROTECTED;
          }
          delta.add(new TopicEvent.TopicDeleted(id));
          return Outcome.SUCCESS;
        });
  }

  public Proposal<List<Outcome>> grow(
      ClusterImage image, List<NewPartitions> wanted, RandomGenerator random) {
    MetadataDelta delta = new MetadataDelta(image);
    List<Outcome> responses = new ArrayList<>(wanted.size());
    PartitionPlans plans = new PartitionPlans(image, random.nextInt());
    int added = 0;
    for (NewPartitions more : wanted) {
      try {
        MirrorTopic.find(image, more.topic())
            .map(MirrorTopic::config)
            .filter(mirror -> !mirror.isPromoted())
            .ifPresent(mirror -> mirror.readOnlyError(more.topic()).requireOk());
        added += grow(delta, plans, more, added);
        responses.add(Outcome.SUCCESS);
      } catch (ApiException rejection) {
        responses.add(Outcome.of(rejection));
      }
    }
    return delta.propose(List.copyOf(responses));
  }

  static int grow(
      MetadataDelta delta, PartitionPlans plans, NewPartitions wanted, int addedBefore) {
    TopicImage topic = delta.image().topic(wanted.topic());
    if (topic == null) {
      throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
    }
    if (TopicOwnership.isOwned(delta.image(), topic.name())) {
      TopicOwnership.PROTECTED.requireOk();
    }
    int present = topic.partitions().size();
    if (wanted.count() == present) {
      throw Errors.INVALID_PARTITIONS.exception("Topic already has " + present + " partition(s).");
    }
    if (wanted.count() < present) {
      throw Errors.INVALID_PARTITIONS.exception(
          "The topic %s currently has %d partition(s); %d would not be an increase."
              .formatted(wanted.topic(), present, wanted.count()));
    }
    if (Topic.isInternal(topic.name())) {
      throw Errors.INVALID_PARTITIONS.exception(
          ("%s must keep its %d partition(s). Coordinators find their state by that number, so"
                  + " committed offsets or transactions would be lost.")
              .formatted(topic.name(), present));
    }
    int added = wanted.count() - present;
    requireRoom(addedBefore + added);
    int replicationFactor = topic.partitions().get(0).replicasWanted().size();
    List<PartitionImage> partitions =
        wanted
            .assignments()
            .map(lists -> grownByHand(plans, lists, present, added, replicationFactor))
            .orElseGet(() -> plans.placed(topic.partitions(), added, replicationFactor));
    int leaderEpoch =
        MirrorTopic.find(delta.image(), topic.name())
            .map(mirror -> mirror.config().minEpoch())
            .orElse(0);
    // Lost metadata may have added the same partitions, and their remote segments still exist.
    int unusedEpoch = Math.max(leaderEpoch, Rollback.of(delta.image()).epoch());
    delta.add(new TopicEvent.PartitionsAdded(topic.id(), startingIn(unusedEpoch, partitions)));
    return added;
  }

  private static List<PartitionImage> startingIn(int leaderEpoch, List<PartitionImage> placed) {
    return placed.stream()
        .map(
            each ->
                new PartitionImage(
                    each.replicas(),
                    each.directories(),
                    each.isr(),
                    each.elr(),
                    each.leader(),
                    leaderEpoch,
                    each.partitionEpoch()))
        .toList();
  }

  private static List<PartitionImage> grownByHand(
      PartitionPlans plans, List<List<Integer>> lists, int first, int added, int factor) {
    if (lists.size() != added) {
      throw Errors.INVALID_REPLICA_ASSIGNMENT.exception(
          "Attempted to add %d additional partition(s), but only %d assignment(s) were specified."
              .formatted(added, lists.size()));
    }
    List<PartitionImage> partitions = new ArrayList<>(added);
    for (List<Integer> brokers : lists) {
      partitions.add(plans.byHand(first + partitions.size(), brokers, factor));
    }
    return partitions;
  }

  static void requireRoom(int partitions) {
    if (partitions > MAX_PARTITIONS_PER_REQUEST) {
      throw Errors.POLICY_VIOLATION.exception(
          "Excessively large number of partitions per request.");
    }
  }

  static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  private static Uuid newId(ClusterImage image, RandomGenerator random) {
    while (true) {
      Uuid id = RandomIds.next(random);
      if (image.topic(id) == null) {
        return id;
      }
    }
  }
}
