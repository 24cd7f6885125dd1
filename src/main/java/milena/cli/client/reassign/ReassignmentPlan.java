package milena.cli.client.reassign;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.cli.client.CommandFailure;
import milena.cli.client.Json;
import milena.common.PartitionOrder;
import milena.metadata.placement.Balance;
import milena.metadata.placement.Balance.Part;
import milena.metadata.placement.Racks;
import org.apache.kafka.common.TopicPartition;

/**
 * Assigns each partition's replicas to brokers. A plan is read and written in the JSON format of
 * Kafka's reassignment tool.
 *
 * @param replicas broker ids by partition, the preferred leader first
 */
record ReassignmentPlan(Map<TopicPartition, List<Integer>> replicas) {

  ReassignmentPlan {
    TreeMap<TopicPartition, List<Integer>> ordered = new TreeMap<>(PartitionOrder.BY_NAME);
    ordered.putAll(replicas);
    replicas = ordered;
  }

  /**
   * Gives each broker its share of replicas, leaders and bytes within one replica, as far as racks
   * allow, and moves as few replicas as that takes.
   *
   * @param bytes the size of each partition; 0 if it is missing
   * @param racks the brokers to use with their racks, null for no rack
   * @throws CommandFailure when there are fewer brokers than replicas
   */
  ReassignmentPlan spread(Map<TopicPartition, Long> bytes, Map<Integer, String> racks) {
    List<Part> parts = parts(bytes, racks, false);
    Balance copies = new Balance(racks, parts).evenCounts().evenBytes();
    Balance leaders = leaders(parts, copies, racks);
    while (tradeLeaders(parts.size(), copies, leaders, racks.keySet())) {
      leaders = leaders(parts, copies, racks);
    }
    return planned(copies, leaders.evenBytes());
  }

  /** Like {@link #spread}, but moves only the replicas of brokers that are not to be used. */
  ReassignmentPlan drained(Map<TopicPartition, Long> bytes, Map<Integer, String> racks) {
    List<Part> parts = parts(bytes, racks, true);
    Balance copies = new Balance(racks, parts).evenCounts().evenBytes();
    return planned(copies, leaders(parts, copies, racks));
  }

  /**
   * Returns the partitions that have to move, and whose spread over racks depends on brokers that
   * are down.
   *
   * @param racks the brokers to use
   * @param down the racks of the brokers that are down
   */
  Map<TopicPartition, List<Integer>> needing(
      Map<Integer, String> down, Map<Integer, String> racks) {
    Map<Integer, String> all = new HashMap<>(racks);
    all.putAll(down);
    Racks with = new Racks(all);
    Racks without = new Racks(racks);
    Map<TopicPartition, List<Integer>> needing = new HashMap<>(replicas);
    needing.values().removeIf(its -> without.sharedPairs(its) <= with.sharedPairs(its));
    return needing;
  }

  private List<Part> parts(
      Map<TopicPartition, Long> bytes, Map<Integer, String> racks, boolean isPinned) {
    List<Part> parts = new ArrayList<>();
    replicas.forEach(
        (partition, brokers) -> {
          if (brokers.size() > racks.size()) {
            throw new CommandFailure(
                ("Topic %s has %d replicas, but only %d brokers would remain. Start another broker"
                        + " first, or give the topic fewer replicas with 'milena reassign start'.")
                    .formatted(partition.topic(), brokers.size(), racks.size()));
          }
          parts.add(
              new Part(
                  partition.topic(),
                  bytes.getOrDefault(partition, 0L),
                  brokers,
                  isPinned ? brokers : List.of(),
                  racks.keySet()));
        });
    return parts;
  }

  /** Chooses each partition's leader among its replicas, and changes as few as possible. */
  private static Balance leaders(List<Part> parts, Balance copies, Map<Integer, String> racks) {
    List<Part> leads = new ArrayList<>();
    for (Part part : parts) {
      List<Integer> brokers = copies.brokersOf(leads.size());
      int leader = brokers.contains(part.brokers().get(0)) ? part.brokers().get(0) : -1;
      leads.add(new Part(part.topic(), part.bytes(), List.of(leader), List.of(), brokers));
    }
    return new Balance(racks, leads).evenCounts();
  }

  /**
   * A broker leads too much if it has too many partitions with few replicas. It then trades some
   * for partitions that it only follows. Returns whether any broker did.
   */
  private static boolean tradeLeaders(
      int parts, Balance copies, Balance leaders, Set<Integer> ids) {
    int[] leader = IntStream.range(0, parts).map(p -> leaders.brokersOf(p).get(0)).toArray();
    Map<Integer, Integer> led = new TreeMap<>();
    ids.forEach(id -> led.put(id, 0));
    Arrays.stream(leader).forEach(id -> led.merge(id, 1, Integer::sum));
    List<Integer> order = ids.stream().sorted(Comparator.comparing(led::get)).toList();
    for (int i = order.size() - 1; i > 0; i--) {
      int busy = order.get(i);
      for (int idle : order) {
        // Only part of the way, since leaders are chosen again after it.
        int gap = led.get(busy) - led.get(idle);
        int most = gap < 2 ? 0 : Math.max(1, gap / 4);
        int traded = 0;
        while (traded < most
            && copies.trade(
                busy, idle, p -> leader[p] == busy, p -> leader[p] != idle && leader[p] != busy)) {
          traded++;
        }
        if (traded > 0) {
          return true;
        }
      }
    }
    return false;
  }

  private ReassignmentPlan planned(Balance copies, Balance leaders) {
    Map<TopicPartition, List<Integer>> planned = new HashMap<>();
    for (TopicPartition partition : replicas.keySet()) {
      int p = planned.size();
      planned.put(
          partition,
          Stream.concat(leaders.brokersOf(p).stream(), copies.brokersOf(p).stream())
              .distinct()
              .toList());
    }
    return new ReassignmentPlan(planned);
  }

  /** Reads {@code {"version":1,"partitions":[{"topic":..,"partition":..,"replicas":[..]}]}}. */
  static ReassignmentPlan read(byte[] json, String where) {
    Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
    for (JsonNode entry : Json.read(json, where).path("partitions")) {
      if (!entry.path("topic").isTextual()
          || !entry.path("partition").isInt()
          || !entry.path("replicas").isArray()) {
        throw new CommandFailure(
            where + " has an entry without topic, partition or replicas: " + entry);
      }
      for (JsonNode directory : entry.path("log_dirs")) {
        if (!directory.asText().equals("any")) {
          throw new CommandFailure(
              where
                  + " names the log directory "
                  + directory.asText()
                  + ", but Milena supports only \"any\".");
        }
      }
      List<Integer> brokers = new ArrayList<>();
      entry
          .path("replicas")
          .forEach(
              broker ->
                  brokers.add(
                      broker.isIntegralNumber() || broker.isTextual() ? broker.asInt(-1) : -1));
      TopicPartition partition =
          new TopicPartition(entry.path("topic").asText(), entry.path("partition").asInt());
      if (brokers.isEmpty() || brokers.stream().anyMatch(id -> id < 0)) {
        throw new CommandFailure(
            where + " needs broker ids for " + partition + ", not " + entry.path("replicas") + ".");
      }
      if (replicas.put(partition, brokers) != null) {
        throw new CommandFailure(where + " names " + partition + " twice.");
      }
    }
    if (replicas.isEmpty()) {
      throw new CommandFailure(where + " has no partitions.");
    }
    return new ReassignmentPlan(replicas);
  }

  /** The plan in the form that {@link #read} parses. */
  ObjectNode asJson() {
    ObjectNode plan = Json.object().put("version", 1);
    ArrayNode partitions = plan.putArray("partitions");
    replicas.forEach(
        (name, brokers) ->
            partitions
                .addObject()
                .put("topic", name.topic())
                .put("partition", name.partition())
                .putPOJO("replicas", brokers));
    return plan;
  }
}
