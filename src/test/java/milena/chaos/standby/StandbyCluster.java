package milena.chaos.standby;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import milena.chaos.process.Loopback;
import milena.chaos.process.ProcessCluster;
import milena.it.fixture.Await;
import milena.it.mirror.MirrorSide;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs a one-node cluster that mirrors the cluster under test. The node is killed whenever the
 * source has a calm, so each side also fails alone.
 */
public final class StandbyCluster implements AutoCloseable {
  private static final String SOURCE = "chaos";
  private static final String TIMEOUT = "240s";

  private final ProcessCluster cluster;
  private final MirrorSide source;
  private final MirrorSide standby;

  public StandbyCluster(Path home, String sourceServers) throws IOException {
    Files.createDirectories(home);
    Files.writeString(home.resolve(SOURCE + ".properties"), "bootstrap.servers=" + sourceServers);
    cluster =
        new ProcessCluster(
            1,
            new Loopback(home),
            home,
            Map.of(
                "milena.mirror.sources", home.toString(),
                "default.replication.factor", "1",
                "min.insync.replicas", "1",
                "offsets.topic.replication.factor", "1"));
    cluster.startAll();
    source = new MirrorSide(sourceServers);
    standby = new MirrorSide(cluster.bootstrapServers());
  }

  public void follow(List<TopicPartition> partitions) {
    String topics =
        partitions.stream().map(TopicPartition::topic).distinct().collect(Collectors.joining("|"));
    standby.mirror("start", SOURCE, "--topics", topics).succeeded();
  }

  /**
   * Kills and restarts the node. A node that has exited by itself stays down, and fails the check.
   */
  public void crash() {
    if (cluster.node(1).isAlive()) {
      cluster.node(1).kill();
      cluster.node(1).start();
    }
  }

  /**
   * Compares both clusters and promotes the mirrors, after the source's clients have stopped.
   *
   * @param uncompacted the partitions that must have equal records; the promotion checks that the
   *     others have caught up
   * @param deletable the offset below which clients have tried to delete records
   * @return the first difference or failure
   */
  public Optional<String> check(
      List<TopicPartition> uncompacted,
      List<String> groups,
      ToLongFunction<TopicPartition> deletable)
      throws Exception {
    try {
      assertTrue("the standby's node has exited", cluster.node(1).isAlive());
      Await.until("the standby is up", cluster.node(1)::isUp);
      standby.mirror("promote", SOURCE, "--all", "--timeout", TIMEOUT).succeeded();
      for (TopicPartition at : uncompacted) {
        compare(at, deletable.applyAsLong(at));
      }
      for (String group : groups) {
        for (TopicPartition at : uncompacted) {
          assertEquals(
              group + " in " + at, source.committed(group, at), standby.committed(group, at));
        }
      }
      return Optional.empty();
    } catch (AssertionError e) {
      return Optional.of(e.getMessage() + "\n" + standby.mirror("describe").output());
    }
  }

  /** The mirror may have followed a deletion that the source lost before acknowledging it. */
  private void compare(TopicPartition at, long deletable) throws Exception {
    long start = standby.start(at);
    assertTrue(at + " starts at " + start, start >= source.start(at) && start <= deletable);
    assertEquals("the end of " + at, source.end(at), standby.end(at));
    Object[] expected =
        source.records(at).stream()
            .dropWhile(record -> Long.parseLong(record.split(" ", 2)[0]) < start)
            .toArray();
    assertArrayEquals(at.toString(), expected, standby.records(at).toArray());
  }

  @Override
  public void close() {
    source.close();
    standby.close();
    cluster.close();
  }
}
