package milena.lag;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import milena.client.BrokerClient;
import milena.client.Calls;
import milena.lag.GroupDescription.Member;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/**
 * Queries the state and lag of groups. Each coordinator gets one request for all its groups of a
 * type, and each leader one for all end offsets, so that latency hardly grows with the number of
 * groups.
 *
 * @param brokers reaches the coordinators, with the permissions of the user who will see the
 *     results
 */
public record GroupSurvey(BrokerClient brokers, ClusterOffsets offsets) {

  private static final short LIST_VERSION = 5;

  /** The other types than classic, the most frequent first. */
  private static final List<GroupType> NEWER_TYPES =
      List.of(GroupType.CONSUMER, GroupType.SHARE, GroupType.STREAMS);

  /** Groups that one request can ask about. */
  private record Batch(int coordinator, GroupType type) {}

  /** The groups of one coordinator. Fails if it doesn't respond. */
  public CompletionStage<List<GroupListing>> list(int coordinator) {
    return brokers
        .call(coordinator, new ListGroupsRequestData(), LIST_VERSION)
        .thenApply(
            response ->
                ((ListGroupsResponseData) response)
                    .groups().stream().map(group -> listing(group, coordinator)).toList());
  }

  private static GroupListing listing(ListedGroup group, int coordinator) {
    GroupType type = GroupType.parse(group.groupType());
    return new GroupListing(group.groupId(), type, group.groupState(), coordinator);
  }

  /** The number of each group's members. A group whose request fails is left out. */
  public CompletionStage<Map<String, Integer>> sizes(Collection<GroupListing> groups) {
    return inBatches(
        groups, (batch, names) -> describe(batch, names).thenApply(GroupSurvey::membersByGroup));
  }

  private static Map<String, Integer> membersByGroup(List<GroupDescription> groups) {
    return groups.stream()
        .filter(GroupDescription::exists)
        .collect(
            Collectors.toMap(group -> group.listing().name(), group -> group.members().size()));
  }

  /**
   * Describes a group of any type. An unknown group is a classic group in state Dead, with the
   * coordinator's error message if there is one. Empty if the coordinator doesn't respond.
   */
  public CompletionStage<Optional<GroupDescription>> find(int coordinator, String name) {
    CompletionStage<Optional<GroupDescription>> found =
        describe(new Batch(coordinator, GroupType.CLASSIC), List.of(name))
            .thenApply(all -> all.stream().findAny());
    for (GroupType type : NEWER_TYPES) {
      found = found.thenCompose(before -> findAs(type, before));
    }
    return found;
  }

  /** Tries another type if the coordinator has said that it doesn't know the group. */
  private CompletionStage<Optional<GroupDescription>> findAs(
      GroupType type, Optional<GroupDescription> before) {
    if (before.isEmpty() || !before.get().isUnknown()) {
      return CompletableFuture.completedFuture(before);
    }
    GroupListing group = before.get().listing();
    return new DescribeRequests(brokers, group.coordinator())
        .describe(type, List.of(group.name()))
        .thenApply(all -> Optional.of(better(before.get(), all.get(0))))
        // An older broker lacks the type, but one that is gone may have had the group.
        .exceptionally(failure -> isTransient(Calls.error(failure)) ? Optional.empty() : before);
  }

  /** Whether asking again may help, perhaps at another coordinator. */
  public static boolean isTransient(Errors error) {
    return error.exception() instanceof RetriableException;
  }

  private static GroupDescription better(GroupDescription unknown, GroupDescription next) {
    if (next.error().is(Errors.UNSUPPORTED_VERSION)) {
      return unknown;
    } else if (!next.isUnknown()) {
      return next;
    }
    return unknown.error().isFailure()
        ? unknown
        : new GroupDescription(unknown.listing(), next.error(), "", "", List.of());
  }

  private CompletionStage<List<GroupDescription>> describe(Batch batch, List<String> names) {
    return new DescribeRequests(brokers, batch.coordinator())
        .describe(batch.type(), names)
        .exceptionally(failure -> List.of());
  }

  /** Returns the lag of a group, with its consumers. */
  public CompletionStage<GroupLag> lag(GroupDescription described) {
    GroupListing group = described.listing();
    List<Member> members = described.members();
    return positions(List.of(group))
        .thenApply(known -> known.getOrDefault(group.name(), Map.of()))
        .thenCompose(
            positions ->
                offsets
                    .ends(GroupLag.partitionsOf(members, positions))
                    .thenApply(ends -> GroupLag.of(group, members, positions, ends)));
  }

  /** The lags of the groups whose coordinators respond, by name. They don't say who reads. */
  public CompletionStage<Map<String, GroupLag>> lags(Collection<GroupListing> groups) {
    return positions(groups)
        .thenCompose(
            positions -> {
              Set<TopicPartition> all = new HashSet<>();
              positions.values().forEach(its -> all.addAll(its.keySet()));
              return offsets.ends(all).thenApply(ends -> lags(groups, positions, ends));
            });
  }

  private static Map<String, GroupLag> lags(
      Collection<GroupListing> groups,
      Map<String, Map<TopicPartition, Long>> positions,
      Map<TopicPartition, Long> ends) {
    Map<String, GroupLag> lags = new HashMap<>();
    for (GroupListing group : groups) {
      if (positions.containsKey(group.name())) {
        lags.put(group.name(), GroupLag.of(group, List.of(), positions.get(group.name()), ends));
      }
    }
    return lags;
  }

  /** Adds what the leaders know of the partitions with the largest lag. */
  public CompletionStage<GroupLag> measure(GroupLag lag) {
    return offsets.paces(lag.requests()).thenApply(lag::with);
  }

  /** The offsets from which groups go on, by name. A group whose request fails is left out. */
  public CompletionStage<Map<String, Map<TopicPartition, Long>>> positions(
      Collection<GroupListing> groups) {
    return inBatches(
        groups,
        (batch, names) ->
            batch.type() == GroupType.SHARE
                ? offsets.shared(batch.coordinator(), names)
                : offsets.committed(batch.coordinator(), names));
  }

  private static <V> CompletionStage<Map<String, V>> inBatches(
      Collection<GroupListing> groups,
      BiFunction<Batch, List<String>, CompletionStage<Map<String, V>>> ask) {
    Map<Batch, List<String>> batches = new HashMap<>();
    for (GroupListing group : groups) {
      Batch batch = new Batch(group.coordinator(), group.type());
      batches.computeIfAbsent(batch, any -> new ArrayList<>()).add(group.name());
    }
    return ClusterOffsets.askEach(batches, ask);
  }
}
