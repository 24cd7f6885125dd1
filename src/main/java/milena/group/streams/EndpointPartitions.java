package milena.group.streams;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.group.message.GroupTopics;
import milena.group.streams.StreamsMember.Endpoint;
import milena.group.streams.Task.Role;
import milena.group.streams.Topology.Subtopology;

/**
 * Lists the partitions whose state a member has, by topic. With them, every instance can find the
 * state of a key (interactive queries).
 */
public record EndpointPartitions(
    Endpoint endpoint,
    SortedMap<String, SortedSet<Integer>> active,
    SortedMap<String, SortedSet<Integer>> standby) {

  private EndpointPartitions(Endpoint endpoint) {
    this(endpoint, new TreeMap<>(), new TreeMap<>());
  }

  /** An entry for each member that has an endpoint. */
  static List<EndpointPartitions> of(StreamsState group, GroupTopics topics) {
    List<EndpointPartitions> all = new ArrayList<>();
    group
        .members()
        .forEach(
            (memberId, member) -> {
              if (member.endpoint() != null) {
                EndpointPartitions its = new EndpointPartitions(member.endpoint());
                for (Task task : group.assignment(memberId).assigned().keySet()) {
                  its.add(task, group.topology(), topics);
                }
                all.add(its);
              }
            });
    return all;
  }

  /** Joins the entries of each endpoint, for clients that would keep only the last. */
  public static List<EndpointPartitions> joined(List<EndpointPartitions> ofMembers) {
    Map<Endpoint, EndpointPartitions> byEndpoint = new LinkedHashMap<>();
    for (EndpointPartitions each : ofMembers) {
      EndpointPartitions all = byEndpoint.computeIfAbsent(each.endpoint, EndpointPartitions::new);
      each.active.forEach((topic, numbers) -> partitions(all.active, topic).addAll(numbers));
      each.standby.forEach((topic, numbers) -> partitions(all.standby, topic).addAll(numbers));
    }
    return List.copyOf(byEndpoint.values());
  }

  private static SortedSet<Integer> partitions(Map<String, SortedSet<Integer>> all, String topic) {
    return all.computeIfAbsent(topic, name -> new TreeSet<>());
  }

  private void add(Task task, Topology topology, GroupTopics existing) {
    SortedMap<String, SortedSet<Integer>> topics = task.role() == Role.ACTIVE ? active : standby;
    for (Subtopology subtopology : topology.subtopologies()) {
      if (subtopology.id().equals(task.subtopology())) {
        subtopology
            .inputs()
            .filter(topic -> task.partition() < existing.partitions(topic))
            .forEach(topic -> partitions(topics, topic).add(task.partition()));
      }
    }
  }
}
