package milena.testing;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import milena.it.fixture.TestBroker;
import org.apache.kafka.common.Uuid;
import org.junit.rules.ExternalResource;

/**
 * Judges placements by Apache Kafka's own replica placer. It uses reflection, because Kafka's
 * broker must stay off the tests' class path.
 */
public final class KafkaPlacer extends ExternalResource {
  private URLClassLoader kafka;

  @Override
  protected void before() throws IOException {
    List<URL> urls = new ArrayList<>();
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(TestBroker.KAFKA_JARS, "kafka-*")) {
      for (Path jar : jars) {
        urls.add(jar.toUri().toURL());
      }
    }
    kafka = new URLClassLoader(urls.toArray(URL[]::new), getClass().getClassLoader());
  }

  /**
   * Asserts that the loss of any number of racks costs no more replicas than with Kafka's
   * placement, and that no more of them are on fenced brokers.
   *
   * @param racks the usable brokers' racks; null for none
   */
  public void assertAsSafe(List<Integer> replicas, Map<Integer, String> racks, Set<Integer> fenced)
      throws ReflectiveOperationException {
    List<?> kafkas = place(racks, fenced, replicas.size());
    String story =
        "%s, but Kafka has %s; racks %s, fenced %s".formatted(replicas, kafkas, racks, fenced);
    assertEquals(story, replicas.size(), Set.copyOf(replicas).size());
    assertTrue(story, racks.keySet().containsAll(replicas));
    for (int lost = 1; lost < replicas.size(); lost++) {
      assertTrue(story, worstLoss(replicas, racks, lost) <= worstLoss(kafkas, racks, lost));
    }
    assertTrue(
        story,
        replicas.stream().filter(fenced::contains).count()
            <= kafkas.stream().filter(fenced::contains).count());
  }

  private static long worstLoss(List<?> replicas, Map<Integer, String> racks, int lostRacks) {
    return replicas.stream()
        .collect(Collectors.groupingBy(id -> String.valueOf(racks.get(id)), Collectors.counting()))
        .values()
        .stream()
        .sorted(Comparator.reverseOrder())
        .limit(lostRacks)
        .reduce(0L, Long::sum);
  }

  private List<?> place(Map<Integer, String> racks, Set<Integer> fenced, int factor)
      throws ReflectiveOperationException {
    List<Object> brokers = new ArrayList<>();
    for (int id : racks.keySet()) {
      brokers.add(
          create("UsableBroker", id, Optional.ofNullable(racks.get(id)), fenced.contains(id)));
    }
    Object cluster =
        Proxy.newProxyInstance(
            kafka,
            new Class<?>[] {type("ClusterDescriber")},
            (proxy, method, arguments) -> arguments == null ? brokers.iterator() : Uuid.ZERO_UUID);
    Object topic =
        type("ReplicaPlacer")
            .getMethod("place", type("PlacementSpec"), type("ClusterDescriber"))
            .invoke(
                create("StripedReplicaPlacer", new Random(racks.hashCode())),
                create("PlacementSpec", 0, 1, (short) factor),
                cluster);
    return list(list(topic, "assignments").get(0), "replicas");
  }

  private static List<?> list(Object owner, String getter) throws ReflectiveOperationException {
    return (List<?>) owner.getClass().getMethod(getter).invoke(owner);
  }

  private Object create(String name, Object... arguments) throws ReflectiveOperationException {
    return type(name).getConstructors()[0].newInstance(arguments);
  }

  private Class<?> type(String name) throws ClassNotFoundException {
    return kafka.loadClass("org.apache.kafka.metadata.placement." + name);
  }
}
