package milena.node.recovery;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.common.StartFailure;
import milena.common.config.LogConfig;
import milena.common.config.QuorumConfig;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.HiddenConfig;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.MetadataHistory;
import milena.metadata.Rollback;
import milena.metadata.Rollback.Age;
import milena.metadata.SecurityEvent;
import milena.metadata.TopicEvent;
import milena.metadata.decision.FeatureLevels;
import milena.metadata.format.ImageCodec;
import milena.node.recovery.Inventory.Replica;
import milena.node.settings.AclSettings;
import milena.node.settings.NodeConfig;
import milena.tiering.core.upkeep.StorageOwner;
import milena.tiering.runtime.upkeep.StoredImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Computes the metadata of a recovered cluster from what is left of it, without I/O. */
final class RecoveryPlan {
  /**
   * No client has a principal of this type, so its ACLs only end the access that is allowed by
   * default.
   */
  private static final String PLACEHOLDER = "Recovery:closed";

  private static final Comparator<Source> BY_AGE =
      Comparator.comparingInt((Source each) -> each.age().epoch())
          .thenComparingLong(each -> each.age().sequence())

          // An unused result of a recovery knows less than its source, such as the ISRs.
          .thenComparingInt(each -> -Rollback.of(each.image()).epoch())
          .thenComparingLong(each -> -each.lostEntries());

  private record Source(String place, ClusterImage image, long lostEntries) {
    /**
     * The result of an earlier recovery is no newer than its own source, until a node has used it.
     */
    Age age() {
      return baseAge()
          .filter(unused -> image.membership().nodes().isEmpty())
          .orElseGet(() -> new Age(Rollback.of(image).epoch(), image.lastSequence() - lostEntries));
    }

    /** The age of the source, if this is the result of a recovery that is not accepted yet. */
    Optional<Age> baseAge() {
      return Rollback.of(image).base();
    }

    /** Whether this log continues the one from which the other was recovered. */
    boolean wasMissedBy(Source recovered) {
      return !HiddenConfig.HISTORY.in(image).isEmpty()
          && recovered
              .baseAge()
              .filter(base -> base.epoch() == age().epoch() && base.sequence() < age().sequence())
              .isPresent();
    }
  }

  private final NodeConfig config;
  private final List<Inventory> nodes;
  private final RecoveryReport report = new RecoveryReport();

  /** The best comes first. */
  private final List<Source> sources = new ArrayList<>();

  private final String clusterId;

  /**
   * @param config of the controller that gets the metadata
   * @throws StartFailure unless the inventories describe exactly one cluster
   */
  RecoveryPlan(NodeConfig config, List<Inventory> nodes) {
    this.config = config;
    this.nodes = nodes;
    for (Inventory node : nodes) {
      for (Inventory.Metadata log : node.metadata()) {
        sources.add(
            new Source(
                log.path() + " on node " + node.nodeId(),
                ImageCodec.decode(log.image()),
                log.lostEntries()));
      }
    }
    sources.sort(BY_AGE.reversed());
    Map<String, String> places = new TreeMap<>();
    sources.forEach(each -> each.image().clusterId().ifPresent(id -> places.put(id, each.place())));
    nodes.stream()
        .filter(each -> each.clusterId() != null)
        .forEach(each -> places.put(each.clusterId(), "node " + each.nodeId()));
    if (places.size() > 1) {
      throw new StartFailure(
          "The files belong to different clusters: "
              + places
              + ". Move those of the wrong cluster away.");
    }
    if (sources.isEmpty() && nodes.stream().allMatch(each -> each.replicas().isEmpty())) {
      throw new StartFailure(
          "Found neither metadata nor partitions. Check log.dirs, name the inventories of other nodes, or use 'milena restore'.");
    }
    this.clusterId =
        places.keySet().stream().findFirst().orElseGet(() -> Uuid.randomUuid().toString());
  }

  String clusterId() {
    return clusterId;
  }

  /** The nodes that ran when the best metadata was written. */
  Collection<MemberNode> lastMembers() {
    return sources.isEmpty() ? List.of() : sources.get(0).image().membership().nodes().values();
  }

  List<String> report() {
    return report.lines();
  }

  /** Returns all events of the new metadata log, and fills the report. Call it once. */
  List<MetadataEvent> events(RemoteInventory remote, Random random, long nowMs) {
    boolean hasUsers = !sources.isEmpty() && sources.get(0).image().clusterId().isPresent();
    remote
        .image()
        .ifPresent(
            copy ->
                sources.add(hasUsers ? sources.size() : 0, new Source("remote storage", copy, 0)));
    describeSources(hasUsers && !sources.get(0).age().equals(Age.NONE), remote);
    List<ClusterImage> images =
        Stream.concat(sources.stream().map(Source::image), Stream.of(ClusterImage.EMPTY)).toList();
    ClusterImage base = images.get(0);
    Collection<FoundTopic> topics = FoundTopic.findAll(images, nodes, random, report);

    ClusterImage image = withoutTopicsAndRuns(base);
    image = image.applyAll(hasUsers ? List.of() : founding(image));
    image = image.applyAll(topicEvents(topics, base, remote));
    image = image.applyAll(placeholderAcls(base));
    image = image.applyAll(ownership(base, remote));

    // With a term of its own from the first event on, no old log can pass for a part of this one.
    List<MetadataEvent> events =
        new ArrayList<>(
            List.of(MetadataHistory.of(ClusterImage.EMPTY).nextTerm(random.nextLong())));
    events.addAll(ImageCodec.events(image));
    int usedEpoch =
        IntStream.concat(
                images.stream().mapToInt(each -> Rollback.of(each).epoch()),
                topics.stream().flatMap(FoundTopic::replicas).mapToInt(Replica::leaderEpoch))
            .max()
            .orElseThrow();
    String cause = "'milena recover' rebuilt it on node " + config.broker().nodeId();
    events.addAll(Rollback.declare(image, usedEpoch, nowMs, cause));
    // The new log has a history of its own, so the history that it was built from counts as lost.
    events.addAll(
        Rollback.addLost(ClusterImage.EMPTY.applyAll(events), MetadataHistory.of(base), cause));
    Age age = hasUsers ? sources.get(0).age() : Age.NONE;
    events.add(Rollback.of(ClusterImage.EMPTY.applyAll(events)).basedOn(age));
    return events;
  }

  private void describeSources(boolean hasUsers, RemoteInventory remote) {
    for (Inventory node : nodes) {
      report.add(
          "Node %d had %d partition directories at %s."
              .formatted(
                  node.nodeId(),
                  node.replicas().size(),
                  Instant.ofEpochSecond(node.createdMs() / 1000)));
    }
    Stream.concat(
            config.voters().stream().map(QuorumConfig.Voter::id),
            lastMembers().stream().map(MemberNode::id))
        .distinct()
        .filter(id -> nodes.stream().noneMatch(node -> node.nodeId() == id))
        .forEach(
            id ->
                report.add(
                    "Warning: These nodes have no inventory. If their disks exist, first run 'milena recover --prepare' there",
                    id));
    for (Source each : sources) {
      report.add(
          "%s the metadata in %s: %d topics, %d ACLs, %d unreadable entries."
              .formatted(
                  each == sources.get(0) ? "Using" : "Also found",
                  each.place(),
                  each.image().topics().size(),
                  acls(each.image()).size(),
                  each.lostEntries()));
      if (hasOtherChanges(each.image(), sources.get(0).image())
          || each.wasMissedBy(sources.get(0))) {
        report.add(
            "Warning: These logs have changes that the chosen one lacks. To use one of them, move the chosen log away, and start again",
            each.place());
      }
    }
    report.add(
        sources.isEmpty()
            ? "Warning: No metadata was found. Configs, ACLs, quotas and mirrors are lost, and so are the partitions of any broker that is not listed above."
            : "Later or unreadable changes of topics, configs, ACLs and users can't be known. Revoked access may be granted again.");
    if (hasUsers
        && remote.image().filter(copy -> isNewer(copy, sources.get(0).image())).isPresent()) {
      report.add(
          "Warning: The metadata in remote storage is newer, but has no users. To use it instead, move all __metadata.raft* directories away, and start again.");
    }
    if (!hasUsers) {
      report.add(
          "Warning: SCRAM users and delegation tokens are lost. Only this node's initial users are created.");
    }
  }

  /** The copy in remote storage has no position in the log, so only its topics show its age. */
  private static boolean isNewer(ClusterImage copy, ClusterImage chosen) {
    return copy.topics().keySet().stream()
            .anyMatch(id -> chosen.topic(id) == null && !chosen.removals().hasTopic(id))
        || Rollback.of(copy).epoch() > Rollback.of(chosen).epoch();
  }

  /** The longest log may end with changes that were never committed. */
  private static boolean hasOtherChanges(ClusterImage other, ClusterImage chosen) {
    return !HiddenConfig.HISTORY.in(other).isEmpty()
        && Rollback.of(other).epoch() == Rollback.of(chosen).epoch()
        && MetadataHistory.of(other).divergesFrom(MetadataHistory.of(chosen));
  }

  private static ClusterImage withoutTopicsAndRuns(ClusterImage base) {
    ClusterImage image =
        base.applyAll(base.topics().keySet().stream().map(TopicEvent.TopicDeleted::new).toList());
    for (BrokerImage broker : base.brokers().values()) {
      image =
          image.apply(new BrokerEvent.BrokerStateChanged(broker.id(), broker.epoch(), true, false));
    }
    // In a damaged log, a topic's configs may have outlived the entry that created it.
    return ClusterImage.EMPTY.applyAll(
        ImageCodec.events(image).stream()
            .filter(event -> !(event instanceof MemberEvent))
            .filter(
                event ->
                    !(event instanceof ClusterEvent.ConfigsReplaced configs
                        && configs.resource().type() == ConfigResource.Type.TOPIC))
            .toList());
  }

  /** What a new cluster would have stored first. */
  private List<MetadataEvent> founding(ClusterImage image) {
    List<MetadataEvent> events = new ArrayList<>(config.initialUsers());
    if (image.clusterId().isEmpty()) {
      events.add(new ClusterEvent.ClusterNamed(clusterId));
      events.add(FeatureLevels.withGroupProtocols());
    }
    return events;
  }

  private List<MetadataEvent> topicEvents(
      Collection<FoundTopic> topics, ClusterImage base, RemoteInventory remote) {
    RecoveredPartitions partitions = new RecoveredPartitions(nodes, report);
    RecoveredConfigs configs =
        new RecoveredConfigs(
            base,
            remote.topicIds(),
            nodes.stream().anyMatch(Inventory::hasKeys),
            config.broker(),
            report);
    List<MetadataEvent> events = new ArrayList<>();
    for (FoundTopic topic : topics) {
      Map<String, String> own = configs.of(topic);
      DeletedTopic.find(base, topic.id()).map(DeletedTopic::removed).ifPresent(events::add);
      events.addAll(partitions.events(topic));
      events.add(new ClusterEvent.ConfigsReplaced(topic.resource(), own));
      if (!own.getOrDefault(LogConfig.ENCRYPTION_KEY, "").isBlank()) {
        events.add(HiddenConfig.Flag.ENCRYPTION.event());
      }
    }
    return events;
  }

  /**
   * With {@code allow.everyone.if.no.acl.found}, a resource that has lost its ACLs would be open.
   * Even an intact log may lack the last changes.
   */
  private List<MetadataEvent> placeholderAcls(ClusterImage base) {
    List<Boolean> allows =
        nodes.stream().map(Inventory::allowsWithoutAcls).filter(Objects::nonNull).toList();
    if (allows.isEmpty()) {
      report.add(
          "No broker has an inventory, so it is unknown whether the cluster uses ACLs. If it does, add an administrator and the brokers' principal to super.users on all nodes before you start them.");
    } else if (!allows.contains(true)) {
      return List.of();
    } else if (AclSettings.superUsers(config.broker()).isEmpty()) {
      throw new StartFailure(
          "ACLs may be lost, so resources without ACLs will be closed. First add an administrator and the brokers' principal to super.users on all nodes.");
    }
    report.add(
        "Warning: ACLs may be lost, so allow.everyone.if.no.acl.found has no effect until you remove the ACLs of the principal "
            + PLACEHOLDER
            + ".");
    AccessControlEntry entry =
        new AccessControlEntry(PLACEHOLDER, "*", AclOperation.ALL, AclPermissionType.DENY);
    return EnumSet.complementOf(EnumSet.of(ResourceType.UNKNOWN, ResourceType.ANY)).stream()
        .map(
            type ->
                new ResourcePattern(
                    type,
                    type == ResourceType.CLUSTER
                        ? Resource.CLUSTER_NAME
                        : ResourcePattern.WILDCARD_RESOURCE,
                    PatternType.LITERAL))
        .map(pattern -> new AclBinding(pattern, entry))
        .filter(acl -> !acls(base).contains(acl))
        .<MetadataEvent>map(SecurityEvent.AclCreated::new)
        .toList();
  }

  private static Collection<AclBinding> acls(ClusterImage image) {
    return image.security().acls().find(AclBindingFilter.ANY);
  }

  /** Lets the cluster use its remote storage again, unless a restored cluster has taken it over. */
  private static List<MetadataEvent> ownership(ClusterImage base, RemoteInventory remote) {
    StorageOwner own = StoredImage.owner(base);
    return remote
        .owner()
        .filter(
            listed ->
                !listed.equals(own)
                    && (listed.number() == own.number() || base.clusterId().isEmpty()))
        .map(StoredImage::ownedBy)
        .stream()
        .toList();
  }
}
