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
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.TopicPartition;
import org.junit.function.ThrowingRunnable;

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
    standby
        .mirror(
            "start",
            SOURCE,
            "--topics",
            topics,
            "--set",
            "segment.ms=20000",
            "--set",
            "milena.encryption.key=")
        .succeeded();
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
   * Waits until the mirrors have what the source has now, so that they face the next faults.
   *
   * @return the failure, if there is one
   */
  public Optional<String> catchUp(List<TopicPartition> partitions) {
    return failureOf(
        () -> {
          for (TopicPartition at : partitions) {
            long end = source.end(at);
            Await.until("the mirror " + at + " reaches " + end, () -> standby.end(at) >= end);
          }
        });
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
      List<TopicPartition> uncompacted, ToLongFunction<TopicPartition> deletable) {
    return failureOf(
        () -> {
          standby.mirror("promote", SOURCE, "--all", "--timeout", TIMEOUT).succeeded();
          for (TopicPartition at : uncompacted) {
            compare(at, deletable.applyAsLong(at));
          }
          for (GroupListing listed : source.admin().listGroups().all().get()) {
            String group = listed.groupId();
            for (TopicPartition at : uncompacted) {
              assertEquals(
                  group + " in " + at, source.committed(group, at), standby.committed(group, at));
            }
          }
        });
  }

  /** No failure may end the run, because the source's own checks follow. */
  private Optional<String> failureOf(ThrowingRunnable check) {
    try {
      assertTrue("the standby's node has exited", cluster.node(1).isAlive());
      Await.until("the standby is up", cluster.node(1)::isUp);
      check.run();
      return Optional.empty();
    } catch (Throwable e) {
      return Optional.of(e + "\n" + standby.mirror("describe").output());
    }
  }

  /**
   * A leader shows a raised log start offset before its followers have it, so the mirror may have
   * followed a deletion that the source lost. If the last deletion was acknowledged, both starts
   * must be equal.
   */
  private void compare(TopicPartition at, long deletable) throws Exception {
    long start = standby.start(at);
    long sourceStart = source.start(at);
    assertTrue(
        "%s starts at %d, not within %d to %d".formatted(at, start, sourceStart, deletable),
        start >= sourceStart && start <= deletable);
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
