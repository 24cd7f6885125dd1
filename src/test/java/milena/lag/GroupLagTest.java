package milena.lag;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.kafka.api.data.ConsumerStats;
import milena.lag.GroupDescription.Member;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What the console, the command line and the metrics say about a group. */
public class GroupLagTest extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final TopicPartition OTHER = new TopicPartition("t", 1);
  private static final long NOW_MS = 100_000;

  /** Its next record is a minute old, and a quota pauses it half of the time. */
  private static final ConsumerStats PAUSED =
      new ConsumerStats(1, 40_000, 5_000, 10, 20, 100, 50, 0, 0, 0);

  private static Member member(String client) {
    return new Member(client, null, client, "/10.0.0.1", Set.of(PARTITION), false);
  }

  private static GroupLag lag(GroupType type, Map<TopicPartition, Long> ends, Member... members) {
    GroupListing group = new GroupListing("g", type, "Stable", 1);
    return GroupLag.of(group, List.of(members), Map.of(PARTITION, 1L, OTHER, 7L), ends);
  }

  @Test
  public void anAssignorMayGiveAPartitionToSeveralMembers() {
    GroupLag lag = lag(GroupType.CLASSIC, Map.of(PARTITION, 5L), member("a"), member("b"));
    assertEquals("a", lag.requests().get(PARTITION).clientId());
    assertEquals("counts once", 4, lag.records());
  }

  @Test
  public void onlyAMemberThatReadsAloneIsCalledSlow() {
    Map<TopicPartition, Long> ends = Map.of(PARTITION, 5L, OTHER, 9L);
    Map<TopicPartition, ConsumerStats> paces = Map.of(PARTITION, PAUSED, OTHER, PAUSED);
    GroupLag alone = lag(GroupType.CONSUMER, ends, member("a")).with(paces);
    assertEquals(Set.of(member("a")), alone.slowMembers(NOW_MS).keySet());
    GroupLag shared = lag(GroupType.SHARE, ends, member("a")).with(paces);
    assertEquals(Map.of(), shared.slowMembers(NOW_MS));
    assertEquals(Long.valueOf(60_000), shared.behindMs(NOW_MS));
  }

  @Test
  public void aGroupHasReadAllOnlyIfEveryLeaderSaysSo() {
    assertEquals(null, lag(GroupType.CLASSIC, Map.of(PARTITION, 1L)).behindMs(NOW_MS));
    assertEquals(
        Long.valueOf(0), lag(GroupType.CLASSIC, Map.of(PARTITION, 1L, OTHER, 7L)).behindMs(NOW_MS));
  }
}
