package milena.kafka.api.share.deadletter;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.common.config.GroupDefaults;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.metadata.decision.FeatureLevels;
import milena.record.EncryptedBatch;
import milena.share.deadletter.DeadLetterBatch;
import milena.share.deadletter.DeadLetterTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds where a group's dead-letter records go, and creates their topic. This class is thread-safe.
 */
public final class DeadLetterTopics {
  private static final String ENABLED = "errors.deadletterqueue.group.enable";
  private static final short CREATE_VERSION = 7;
  private static final int CREATE_TIMEOUT_MS = 10_000;

  /**
   * The partition for the dead-letter records of one source partition, and how they are written
   * there.
   */
  record Target(
      TopicIdPartition partition, String topic, int leader, DeadLetterBatch.Format format) {}

  private final int nodeId;
  private final ImageSource images;
  private final EffectiveSettings settings;
  private final BrokerClient creator;

  /** Topics are created one after the other. Guarded by this object. */
  private CompletionStage<?> lastCreation = CompletableFuture.completedFuture(null);

  /**
   * @param creator reaches this node as the broker's user
   */
  public DeadLetterTopics(
      int nodeId, ImageSource images, EffectiveSettings settings, BrokerClient creator) {
    this.nodeId = nodeId;
    this.images = images;
    this.settings = settings;
    this.creator = creator;
  }

  /** The name of a group's dead-letter topic; empty if it has none, or the feature is off. */
  public static String nameOf(ClusterImage image, String group) {
    String name = ofGroup(image, group).getOrDefault(GroupDefaults.DEAD_LETTER_TOPIC, "").strip();
    return name.isEmpty() || FeatureLevels.allowsDeadLetters(image) ? name : "";
  }

  /** Removing a group's dead-letter topic always unblocks it. */
  boolean mayDrop(String group) {
    return !settings.broker().groups().share().blocksOnDeadLetters()
        || nameOf(images.current(), group).isEmpty();
  }

  private static Map<String, String> ofGroup(ClusterImage image, String group) {
    return image.config(new ConfigResource(ConfigResource.Type.GROUP, group));
  }

  private static boolean isOn(Map<String, String> settings, String name) {
    return Boolean.parseBoolean(settings.getOrDefault(name, "").strip());
  }

  /**
   * Creates the group's topic if it is missing and may be created.
   *
   * @return fails with an {@link ApiException} if the topic is rejected
   */
  CompletionStage<?> ensure(String group, TopicPartition source) {
    if (check(images.current(), group, source).exists()) {
      return CompletableFuture.completedFuture(null);
    }
    synchronized (this) {
      lastCreation =
          lastCreation
              .handle((done, failure) -> check(images.current(), group, source))
              .thenCompose(this::createIfMissing);
      return lastCreation;
    }
  }

  /**
   * Returns the current destination of a group's dead-letter records.
   *
   * @throws ApiException if there is none, temporarily or permanently
   */
  Target find(String group, TopicPartition source) {
    ClusterImage image = images.current();
    String name = check(image, group, source).name();
    TopicImage topic = image.topic(name);
    int index = topic == null ? 0 : source.partition() % topic.partitions().size();
    if (topic == null || !topic.partition(index).hasLeader()) {
      throw new LeaderNotAvailableException(
          "partition %d of %s has no leader".formatted(index, name));
    }
    LogConfig config = settings.topic(image, name);
    boolean encrypts = config.encryptionKey().isPresent();
    int segmentBytes = config.segments().bytes() - (encrypts ? EncryptedBatch.OVERHEAD : 0);
    return new Target(
        new TopicIdPartition(topic.id(), index),
        name,
        topic.partition(index).leader(),
        new DeadLetterBatch.Format(
            group,
            source,
            isOn(ofGroup(image, group), GroupDefaults.DEAD_LETTER_COPIES),
            encrypts,
            Math.min(config.batches().maxBytes(), segmentBytes)));
  }

  /** Why a group's topic gets none of its records; empty if it does, or if the group has none. */
  Optional<String> defect(ClusterImage image, String group) {
    DeadLetterTopic topic = describe(image, group);
    if (topic.name().isEmpty()) {
      return Optional.empty();
    }
    return topic.defect(
        settings.topic(image, topic.name()).compaction().enabled(),
        isOn(ofGroup(image, group), GroupDefaults.DEAD_LETTER_COPIES));
  }

  private DeadLetterTopic describe(ClusterImage image, String group) {
    String name = nameOf(image, group);
    var cluster = settings.broker(image).groups().share();
    return new DeadLetterTopic(
        name,
        image.topic(name) != null,
        isOn(image.config(new ConfigResource(ConfigResource.Type.TOPIC, name)), ENABLED),
        cluster.createsDeadLetterTopics(),
        cluster.deadLetterPrefix());
  }

  private DeadLetterTopic check(ClusterImage image, String group, TopicPartition source) {
    DeadLetterTopic topic = describe(image, group);
    topic
        .rejection(source.topic())
        .ifPresent(
            reason -> {
              throw new InvalidTopicException(reason);
            });
    return topic;
  }

  private CompletionStage<Void> createIfMissing(DeadLetterTopic topic) {
    if (topic.exists()) {
      return CompletableFuture.completedFuture(null);
    }
    CreatableTopic wanted =
        new CreatableTopic()
            .setName(topic.name())
            .setNumPartitions(-1)
            .setReplicationFactor((short) -1);
    Map.of(ENABLED, "true", "message.timestamp.type", "CreateTime")
        .forEach(
            (name, value) ->
                Keyed.add(
                    wanted.configs(), new CreatableTopicConfig().setName(name).setValue(value)));
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(CREATE_TIMEOUT_MS);
    Keyed.add(request.topics(), wanted);
    return creator
        .call(nodeId, request, CREATE_VERSION)
        .exceptionally(
            failure -> {
              // An authentication failure may be transient too, although its error is not
              // retriable.
              throw new NetworkException(topic.name() + " can't be created yet", failure);
            })
        .thenAccept(
            response -> ((CreateTopicsResponseData) response).topics().forEach(this::require));
  }

  /** Another broker may have been faster. */
  private void require(CreatableTopicResult created) {
    Errors error = Errors.forCode(created.errorCode());
    if (error != Errors.NONE && error != Errors.TOPIC_ALREADY_EXISTS) {
      throw error.exception("%s can't be created (%s)".formatted(created.name(), error));
    }
  }
}
