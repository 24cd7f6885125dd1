package milena.backup.cli;

import static milena.cli.client.Results.await;
import static milena.cli.client.Results.ifAllowed;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import milena.backup.cli.PartitionCopy.Extent;
import milena.backup.restore.BackupDirectory;
import milena.cli.client.Configs;
import milena.cli.client.Topics;
import milena.common.config.LogConfig;
import milena.common.config.TierConfig;
import milena.log.RetentionDefaults;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.HiddenConfig.Flag;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.SecurityEvent.AclCreated;
import milena.metadata.SecurityEvent.QuotaReplaced;
import milena.metadata.TopicEvent.TopicCreated;
import milena.metadata.decision.FeatureLevels;
import milena.node.StoredUsers;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * Holds the cluster metadata for a backup. Clients can read all of it except SCRAM credentials and
 * delegation tokens.
 *
 * @param extents what there is of each partition at this moment
 * @param sizes the bytes of partitions that have a size limit, where they are known
 * @param compacted the topics of which old records may be deleted at any place
 * @param keyNames by topic, the key that its settings name
 */
record BackupMetadata(
    ClusterImage image,
    Map<TopicPartition, Extent> extents,
    Map<TopicPartition, Long> sizes,
    Set<String> compacted,
    SortedMap<String, String> keyNames) {
  /**
   * Transaction and share group state is not backed up. Neither is the remote segment metadata,
   * since a restored cluster would mistake those segments for its own uploads.
   */
  private static final Set<String> LEFT_OUT =
      Set.of(
          Topic.TRANSACTION_STATE_TOPIC_NAME,
          Topic.SHARE_GROUP_STATE_TOPIC_NAME,
          TierConfig.METADATA_TOPIC);

  /**
   * @param controller the settings of a controller whose files have the users; null for no users
   * @param keyName the key of an encrypted backup
   * @param warnings gets a message for what is left out
   */
  static BackupMetadata read(
      Admin admin,
      Path controller,
      Optional<String> keyName,
      Consumer<String> warnings,
      long nowMs) {
    Set<String> names = Topics.all(admin);
    names.removeAll(LEFT_OUT);
    Collection<TopicDescription> topics =
        await(admin.describeTopics(names).allTopicNames()).values();
    Map<TopicPartition, Extent> extents = extents(admin, topics);
    // The registry's end offset is taken last, so that no record in the backup lacks its schema.
    extents.putAll(
        extents(
            admin,
            topics.stream().filter(each -> each.name().equals(LogConfig.SCHEMAS_TOPIC)).toList()));
    List<MetadataEvent> events = new ArrayList<>();
    String clusterId = await(admin.describeCluster().clusterId());
    events.add(new ClusterNamed(clusterId));
    // This exceeds any producer id allocated so far, so a restored cluster never reuses one.
    events.add(new ProducerIdsAllocated(nowMs));
    events.add(FeatureLevels.withGroupProtocols());
    events.addAll(groupProtocols(admin));
    topics.forEach(topic -> events.add(created(topic, extents)));
    Map<ConfigResource, Config> settings = settings(admin, names);
    settings.forEach((resource, all) -> own(resource, all).ifPresent(events::add));
    GroupSettings.read(admin, warnings)
        .forEach((group, all) -> own(group, all).ifPresent(events::add));
    Map<String, String> notes = new HashMap<>(retentionDefaults(settings).values());
    keyName.ifPresent(name -> notes.put(BackupDirectory.KEY_NAME, name));
    events.add(HiddenConfig.BACKUP.replacedBy(notes));
    SortedMap<String, String> keyNames = keyNames(settings);
    if (keyName.isPresent() || !keyNames.isEmpty()) {
      events.add(Flag.ENCRYPTION.event());
    }
    events.addAll(acls(admin));
    if (controller != null) {
      events.addAll(StoredUsers.read(controller, clusterId));
    }
    await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
        .forEach((entity, limits) -> events.add(new QuotaReplaced(entity, limits)));
    return new BackupMetadata(
        ClusterImage.EMPTY.applyAll(events),
        extents,
        sizes(admin, topics, settings),
        compacted(settings),
        keyNames);
  }

  private static Map<TopicPartition, Extent> extents(
      Admin admin, Collection<TopicDescription> topics) {
    Map<TopicPartition, OffsetSpec> first = new HashMap<>();
    Map<TopicPartition, OffsetSpec> last = new HashMap<>();
    for (TopicPartition name : Topics.partitions(topics).keySet()) {
      first.put(name, OffsetSpec.earliest());
      last.put(name, OffsetSpec.latest());
    }
    Map<TopicPartition, Extent> extents = new HashMap<>();
    if (!first.isEmpty()) {
      Map<TopicPartition, ListOffsetsResultInfo> starts = await(admin.listOffsets(first).all());
      await(admin.listOffsets(last, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED)).all())
          .forEach(
              (name, end) ->
                  extents.put(
                      name,
                      new Extent(
                          Math.min(starts.get(name).offset(), end.offset()),
                          end.offset(),
                          end.leaderEpoch().orElse(0))));
    }
    return extents;
  }

  /** Leaves out tiered topics, since brokers report only their local bytes. */
  private static Map<TopicPartition, Long> sizes(
      Admin admin, Collection<TopicDescription> topics, Map<ConfigResource, Config> settings) {
    Map<TopicPartition, TopicPartitionInfo> limited =
        Topics.partitions(
            topics.stream()
                .filter(each -> hasLocalSizeLimit(settings.get(Configs.topic(each.name()))))
                .toList());
    List<Integer> leaders =
        limited.values().stream()
            .filter(Topics::hasLeader)
            .map(each -> each.leader().id())
            .distinct()
            .toList();
    Map<TopicPartition, Long> sizes =
        new HashMap<>(Topics.sizes(ifAllowed(admin.describeLogDirs(leaders).allDescriptions())));
    sizes.keySet().retainAll(limited.keySet());
    return sizes;
  }

  private static boolean hasLocalSizeLimit(Config topic) {
    ConfigEntry tiering = topic.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
    return Long.parseLong(topic.get(TopicConfig.RETENTION_BYTES_CONFIG).value().strip()) >= 0
        && (tiering == null || !Boolean.parseBoolean(tiering.value()));
  }

  /** The levels of the metadata and of the newer group protocols. */
  private static List<MetadataEvent> groupProtocols(Admin admin) {
    Map<String, Short> levels = new HashMap<>();
    await(admin.describeFeatures().featureMetadata())
        .finalizedFeatures()
        .forEach((feature, range) -> levels.put(feature, range.maxVersionLevel()));
    levels
        .keySet()
        .removeIf(
            feature ->
                !FeatureLevels.GROUP_PROTOCOLS.containsKey(feature)
                    && !feature.equals(FeatureLevels.METADATA_VERSION));
    return FeatureLevels.changeGroupProtocols(ClusterImage.EMPTY, levels).events();
  }

  /** The restore decides which brokers get the replicas. */
  private static TopicCreated created(TopicDescription topic, Map<TopicPartition, Extent> extents) {
    List<PartitionImage> partitions = new ArrayList<>();
    for (TopicPartitionInfo partition : topic.partitions()) {
      List<Integer> replicas = Topics.ids(partition.replicas());
      partitions.add(
          new PartitionImage(
              replicas,
              Collections.nCopies(replicas.size(), Uuid.ZERO_UUID),
              replicas,
              List.of(),
              PartitionImage.NO_LEADER,
              extents.get(new TopicPartition(topic.name(), partition.partition())).epoch(),
              0));
    }
    return new TopicCreated(topic.topicId(), topic.name(), partitions);
  }

  /** The settings of topics, and of all brokers. */
  private static Map<ConfigResource, Config> settings(Admin admin, Set<String> topics) {
    List<ConfigResource> resources = new ArrayList<>();
    resources.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
    topics.forEach(name -> resources.add(Configs.topic(name)));
    return await(admin.describeConfigs(resources).all());
  }

  /** Returns the overrides of the resource itself. */
  private static Optional<ConfigsReplaced> own(ConfigResource resource, Config settings) {
    Map<String, String> own = new HashMap<>();
    for (ConfigEntry entry : settings.entries()) {
      if (Configs.isSet(resource, entry) && entry.value() != null) {
        own.put(entry.name(), entry.value());
      }
    }
    return own.isEmpty() ? Optional.empty() : Optional.of(new ConfigsReplaced(resource, own));
  }

  /** Returns the topics that are compacted, by their own setting or by the cluster's default. */
  private static Set<String> compacted(Map<ConfigResource, Config> settings) {
    Set<String> compacted = new HashSet<>();
    settings.forEach(
        (resource, all) -> {
          ConfigEntry policy = all.get(TopicConfig.CLEANUP_POLICY_CONFIG);
          if (policy != null && policy.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            compacted.add(resource.name());
          }
        });
    return compacted;
  }

  /** Returns the retention settings that topics inherit from the brokers. */
  private static RetentionDefaults retentionDefaults(Map<ConfigResource, Config> settings) {
    Map<String, String> inherited = new HashMap<>();
    settings.forEach(
        (resource, all) ->
            all.entries().stream()
                .filter(entry -> resource.type() == ConfigResource.Type.TOPIC)
                .filter(entry -> !Configs.isSet(resource, entry))
                .forEach(entry -> inherited.put(entry.name(), entry.value())));
    return new RetentionDefaults(inherited);
  }

  private static SortedMap<String, String> keyNames(Map<ConfigResource, Config> settings) {
    SortedMap<String, String> names = new TreeMap<>();
    settings.forEach(
        (resource, all) -> {
          ConfigEntry key = all.get(LogConfig.ENCRYPTION_KEY);
          if (resource.type() == ConfigResource.Type.TOPIC
              && key != null
              && !key.value().isEmpty()) {
            names.put(resource.name(), key.value());
          }
        });
    return names;
  }

  private static List<AclCreated> acls(Admin admin) {
    try {
      return await(admin.describeAcls(AclBindingFilter.ANY).values()).stream()
          .map(AclCreated::new)
          .toList();
    } catch (SecurityDisabledException e) {
      return List.of();
    }
  }
}
