package milena.group.streams;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertNull;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import milena.group.KnownTopics;
import milena.group.streams.Topology.InternalTopic;
import milena.group.streams.Topology.Subtopology;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What an application needs, compared with the topics that there are. */
public class ConfiguredTopologyTest extends JUnitSuite {
  private final KnownTopics topics = new KnownTopics();

  private static InternalTopic internal(String name, int partitions) {
    return new InternalTopic(name, partitions, (short) 0, Collections.emptySortedMap());
  }

  private static Subtopology part(
      String id,
      Set<String> sources,
      Set<String> sinks,
      List<InternalTopic> repartition,
      List<InternalTopic> changelogs,
      Set<Set<String>> copartitioned) {
    return new Subtopology(
        id, new TreeSet<>(sources), new TreeSet<>(sinks), repartition, changelogs, copartitioned);
  }

  /** Reads {@code a} into {@code r}, and joins that with {@code b} into a store. */
  private static Topology join(int partitionsOfR) {
    return new Topology(
        0,
        List.of(
            part("0", Set.of("a"), Set.of("r"), List.of(), List.of(), Set.of()),
            part(
                "1",
                Set.of("b"),
                Set.of(),
                List.of(internal("r", partitionsOfR)),
                List.of(internal("store", 0)),
                Set.of(Set.of("b", "r")))));
  }

  private static Map<String, Integer> missing(ConfiguredTopology topology) {
    Map<String, Integer> missing = new TreeMap<>();
    topology.missing().forEach(topic -> missing.put(topic.name(), topic.partitions()));
    return missing;
  }

  @Test
  public void aJoinedRepartitionTopicHasThePartitionsOfItsPartner() {
    topics.with("a", 8).with("b", 3);
    ConfiguredTopology topology = ConfiguredTopology.of(join(0), topics);
    assertEquals(Map.of("r", 3, "store", 3), missing(topology));
    topics.with("r", 3).with("store", 3);
    ConfiguredTopology ready = ConfiguredTopology.of(join(0), topics);
    assertNull(ready.obstacle());
    assertEquals(Map.of("0", 8, "1", 3), ready.tasks());
  }

  @Test
  public void topicsThatDontFitAreNamed() {
    topics.with("a", 8).with("b", 3);
    assertEquals(
        Status.INCORRECTLY_PARTITIONED_TOPICS,
        ConfiguredTopology.of(join(5), topics).obstacle().code());
    topics.with("r", 3).with("store", 4);
    assertEquals(
        new GroupStatus(
            Status.INCORRECTLY_PARTITIONED_TOPICS, "Topic store has 4 partitions and needs 3."),
        ConfiguredTopology.of(join(0), topics).obstacle());
  }

  @Test
  public void numbersPassThroughSeveralRepartitionTopics() {
    topics.with("a", 5);
    Topology chain =
        new Topology(
            0,
            List.of(
                part("0", Set.of(), Set.of(), List.of(internal("r2", 0)), List.of(), Set.of()),
                part("1", Set.of(), Set.of("r2"), List.of(internal("r1", 0)), List.of(), Set.of()),
                part("2", Set.of("a"), Set.of("r1"), List.of(), List.of(), Set.of())));
    assertNull(chain.fault());
    assertEquals(Map.of("r1", 5, "r2", 5), missing(ConfiguredTopology.of(chain, topics)));
  }

  @Test
  public void aTopologyThatCanNeverWorkIsRejected() {
    Subtopology fed = part("0", Set.of("a"), Set.of(), List.of(), List.of(), Set.of());
    Subtopology loop =
        part("1", Set.of(), Set.of("r"), List.of(internal("r", 0)), List.of(), Set.of());
    Subtopology counted =
        part("1", Set.of("a"), Set.of(), List.of(), List.of(internal("store", 3)), Set.of());
    Subtopology idle = part("1", Set.of(), Set.of(), List.of(), List.of(), Set.of());
    for (Subtopology wrong : List.of(loop, counted, idle, fed)) {
      assertNotNull(wrong.toString(), new Topology(0, List.of(fed, wrong)).fault());
    }
    // The time to find the partitions would grow with the square.
    List<Subtopology> many =
        IntStream.range(0, 1_001)
            .mapToObj(i -> part("" + i, Set.of("a"), Set.of(), List.of(), List.of(), Set.of()))
            .toList();
    assertNotNull(new Topology(0, many).fault());
    assertNull(new Topology(0, many.subList(0, 1_000)).fault());
  }
}
