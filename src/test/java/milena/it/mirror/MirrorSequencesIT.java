package milena.it.mirror;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import milena.testing.SeedRule;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Runs random sequences of the mirror's commands, client moves and mistakes. Whenever a command
 * reports success, Kafka's clients must find the clusters equal.
 */
@Category(Slow.class)
public class MirrorSequencesIT extends JUnitSuite {
  private static final int SEQUENCES = Integer.getInteger("mirror.sequences", 3);
  private static final int STEPS = 12;

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final MirrorClusters clusters = new MirrorClusters();

  private final List<TopicPartition> topics = new ArrayList<>();
  private final List<String> steps = new ArrayList<>();
  private final Set<TopicPartition> promoted = new HashSet<>();
  private Random random;
  private MirrorSide from;
  private MirrorSide to;

  /** Names the source and its group, and starts the names of its topics. */
  private String name;

  @Test
  public void successMeansThatTheClustersAgree() throws Exception {
    random = new Random(seeds.seed());
    from = clusters.side(clusters.milena(MilenaCluster.builder().nodes(1)).bootstrapServers());
    to = clusters.side(clusters.milena(MilenaCluster.builder().nodes(1)).bootstrapServers());
    for (int sequence = 0; sequence < SEQUENCES; sequence++) {
      name = "s" + sequence + "x";
      topics.clear();
      steps.clear();
      addTopic(false);
      clusters.startMirror(name, from, to, "--groups", name);
      to.mirror("wait", name, "--group", name).succeeded();
      to.awaitSameAs(from, topics.get(0));
      for (int step = 0; step < STEPS; step++) {
        step(topics.get(random.nextInt(topics.size())));
      }
      if (succeeds("promote", name, "--all", "--timeout", "8s")) {
        assertSameRecords();
        assertNoOffsetIsBehind();
      }
      succeeds("promote", name, "--all", "--force");
      if (succeeds("end", name)) {
        assertSameRecords();
      } else {
        to.mirror("end", name, "--yes").succeeded();
      }
    }
  }

  private void step(TopicPartition at) throws Exception {
    switch (random.nextInt(12)) {
      case 0 -> from.produce(note("produce", at), 0, 1 + random.nextInt(20));
      case 1 -> from.commit(name, note("commit at the source", at), random.nextInt(11));
      case 2 -> commitHere(at);
      case 3 -> addTopic(random.nextInt(3) == 0);
      case 4 -> {
        if (succeeds("promote", name, "--all", "--force")) {
          promoted.addAll(topics);
        }
      }
      case 5 -> {
        if (succeeds("adopt", name, "--topics", name + ".*")) {
          promoted.clear();
        }
      }
      case 6 -> succeeds(random.nextInt(3) == 0 ? "pause" : "resume", name);
      case 7 ->
          from.admin()
              .deleteRecords(Map.of(note("delete records", at), RecordsToDelete.beforeOffset(5)))
              .all()
              .get();
      case 8 -> verifies();
      case 9 -> {
        if (succeeds("recopy", name, "--topics", at.topic(), "--yes")) {
          promoted.remove(at);
        }
      }
      default -> waitForGroup();
    }
  }

  private void addTopic(boolean isTakenHere) throws Exception {
    TopicPartition at =
        note(
            isTakenHere ? "create in both" : "create", new TopicPartition(name + topics.size(), 0));
    if (isTakenHere) {
      to.createTopic(at.topic(), 1, Map.of());
    }
    from.produce(from.createTopic(at.topic(), 1, Map.of()), 0, 10);
    topics.add(at);
  }

  private void commitHere(TopicPartition at) throws Exception {
    int offset = random.nextInt(11);
    if (to.has(at)) {
      to.commit(name, note("commit here", at), offset);
    }
  }

  private boolean verifies() throws Exception {
    boolean isVerified = succeeds("verify", name, "--records");
    if (isVerified) {
      assertSameRecords();
      assertNoOffsetIsBehind();
    }
    return isVerified;
  }

  private void waitForGroup() throws Exception {
    if (succeeds("wait", name, "--group", name, "--timeout", "2s")) {
      for (TopicPartition at : topics) {
        long committed = from.committed(name, at);
        if (committed >= 0) {
          if (promoted.contains(at)) {
            assertTrue(at + " after " + steps, to.records(at).containsAll(from.records(at)));
          }
          // A higher offset would skip the records that follow a forced promotion.
          boolean isCapped =
              promoted.contains(at)
                  && committed > to.end(at)
                  && to.committed(name, at) == to.end(at);
          assertTrue(at + " after " + steps, isCapped || committed == to.committed(name, at));
        }
      }
    }
  }

  private void assertSameRecords() throws Exception {
    for (TopicPartition at : topics) {
      assertTrue(at + " after " + steps, to.has(at));
      assertEquals(at + " after " + steps, from.end(at), to.end(at));
      assertTrue(at + " after " + steps, to.records(at).containsAll(from.records(at)));
    }
  }

  private void assertNoOffsetIsBehind() throws Exception {
    for (TopicPartition at : topics) {
      assertTrue(at + " after " + steps, to.committed(name, at) >= from.committed(name, at));
    }
  }

  private boolean succeeds(String... command) {
    int exitCode = to.mirror(command).exitCode();
    steps.add(String.join(" ", command) + " -> " + exitCode);
    return exitCode == 0;
  }

  private TopicPartition note(String step, TopicPartition at) {
    steps.add(step + " " + at);
    return at;
  }
}
