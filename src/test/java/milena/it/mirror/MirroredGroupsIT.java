package milena.it.mirror;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Committed offsets follow a source, until their group moves. */
@Category(Slow.class)
public class MirroredGroupsIT extends JUnitSuite {
  @ClassRule public static final MirrorClusters CLUSTERS = new MirrorClusters();

  private static MilenaCluster source;
  private static MirrorSide from;
  private static MirrorSide to;

  @BeforeClass
  public static void startClusters() throws IOException {
    source = CLUSTERS.milena(MilenaCluster.builder().nodes(1));
    from = CLUSTERS.side(source.bootstrapServers());
    to = CLUSTERS.side(CLUSTERS.milena(MilenaCluster.builder().nodes(2)).bootstrapServers());
  }

  @Test
  public void aGroupContinuesAtItsLastCommit() throws Exception {
    moveGroups(CLUSTERS, from, to, List.of("classic", "consumer"));
  }

  /** Moves one group to each protocol of the destination, from these protocols of the source. */
  static void moveGroups(
      MirrorClusters clusters, MirrorSide from, MirrorSide to, List<String> sourceProtocols)
      throws Exception {
    TopicPartition at = from.createTopic("bills", 1, Map.of());
    from.produce(at, 0, 100);
    clusters.startMirror("bills", from, to);
    Iterator<String> protocols = sourceProtocols.iterator();
    for (String group : List.of("classic", "consumer")) {
      try (var member = from.consumer("group.id", group, "group.protocol", protocols.next())) {
        member.subscribe(List.of("bills"));
        Read.exactly(100, member);
        member.commitSync(Map.of(at, new OffsetAndMetadata(70, Optional.of(40), "note")));
        assertEquals(1, to.mirror("wait", "bills", "--group", group, "--timeout", "1s").exitCode());
      }
      to.mirror("wait", "bills", "--group", group, "--timeout", "180s").succeeded();
      try (var member = to.consumer("group.id", group, "group.protocol", group)) {
        assertEquals(new OffsetAndMetadata(70, "note"), member.committed(Set.of(at)).get(at));
        member.subscribe(List.of("bills"));
        assertEquals(70, Read.exactly(30, member).get(0).offset());
      }
    }
  }

  @Test
  public void anOffsetStopsAtThePromotionOffset() throws Exception {
    TopicPartition at = from.createTopic("lost", 1, Map.of());
    from.produce(at, 0, 300);
    from.commit("ahead", at, 500);
    CLUSTERS.startMirror("lost", from, to);
    Await.until("the offset is copied", () -> to.committed("ahead", at) == 300);
    to.mirror("wait", "lost", "--group", "ahead")
        .printed("committed 500, but the copy ends at 300");

    source.stopNode(1);
    MirrorCommandsIT.assertFails(
        1, "--force", to.mirror("promote", "lost", "--all", "--yes", "--timeout", "1s"));
    to.mirror("promote", "lost", "--all", "--force").succeeded();
    to.mirror("promote", "lost", "--all").printed("It is unavailable");
    MirrorCommandsIT.assertFails(1, "cannot compare the clusters", to.mirror("end", "lost"));
    to.produce(at, 1000, 1010);
    source.startNode(1);
    from.produce(at, 300, 500);
    Await.until(
        "the source's offsets are read again",
        () ->
            to.mirror("wait", "lost", "--group", "ahead", "--timeout", "2s")
                .errors()
                .contains("past the promotion offset of lost-0 (offsets 300-499)"));

    assertEquals(300, to.committed("ahead", at));
    try (var member = to.consumer("group.id", "ahead")) {
      member.subscribe(List.of("lost"));
      assertEquals("1000", Read.exactly(10, member).get(0).value());
    }
  }

  @Test
  public void aMovedGroupKeepsItsOffsetWhileAnotherFollowsBackwards() throws Exception {
    TopicPartition at = from.createTopic("reset", 1, Map.of());
    from.produce(at, 0, 100);
    for (String group : List.of("team-early", "team-late", "excluded")) {
      from.commit(group, at, 70);
    }
    CLUSTERS.startMirror("reset", from, to, "--groups", "team-.*");
    to.mirror("wait", "reset", "--group", "team-late", "--timeout", "180s").succeeded();
    to.commit("team-early", at, 90);
    from.commit("team-late", at, 20);

    Await.until("the reset is copied", () -> to.committed("team-late", at) == 20);
    MirrorCommandsIT.assertFails(
        1,
        "offset 70 at the source, but 90 here",
        to.mirror("wait", "reset", "--group", "team-early", "--timeout", "3s"));
    assertEquals(90, to.committed("team-early", at));
    assertEquals(-1, to.committed("excluded", at));
    assertFalse(to.mirror("describe", "reset").printed("team-early").contains("team-late"));
  }
}
