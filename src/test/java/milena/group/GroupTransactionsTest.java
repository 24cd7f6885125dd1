package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.OffsetPending;
import milena.group.message.GroupEvent.OffsetRemoved;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.message.GroupEvent.TransactionEnded;
import milena.group.message.GroupRequest.CommitInTransaction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupRequest.DeleteOffsets;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupRequest.TopicsDeleted;
import milena.group.message.GroupResponse.Deleted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.OffsetsFetched.FetchedOffset;
import milena.testing.SeedRule;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Offsets that producers commit in transactions. */
public class GroupTransactionsTest extends JUnitSuite {
  private static final long RETENTION_MS = 3_600_000;
  private static final long CHECK_MS = 60_000;
  private static final long PRODUCER = 7;
  private static final long OTHER = 8;

  @Rule public final SeedRule seeds = new SeedRule();

  private final GroupDriver g = GroupDriver.withoutDelay();

  @Test
  public void offsetsCountWhenTheTransactionCommits() {
    g.commit("", -1, "t", 1);
    assertEquals(Errors.NONE, commit(PRODUCER, "t", 2));
    assertEquals("still open", 1, g.committed("t"));
    g.end(PRODUCER, true);
    assertEquals(2, g.committed("t"));
    commit(PRODUCER, "t", 3);
    g.end(PRODUCER, false);
    assertEquals("aborted", 2, g.committed("t"));
    g.end(PRODUCER, true);
    assertEquals("a marker without offsets", 2, g.committed("t"));
  }

  @Test
  public void theLaterOfAPlainAndAPendingCommitWins() {
    commit(PRODUCER, "t", 10);
    g.commit("", -1, "t", 12);
    g.end(PRODUCER, true);
    assertEquals(12, g.committed("t"));
    commit(PRODUCER, "t", 14);
    commit(OTHER, "t", 16);
    g.end(OTHER, true);
    g.end(PRODUCER, true);
    assertEquals("the order of the commits counts, not of the markers", 16, g.committed("t"));
    g.restart();
    assertEquals(16, g.committed("t"));
  }

  @Test
  public void stableOffsetsAreWithheldWhileATransactionIsOpen() {
    g.commit("", -1, "t", 1);
    g.commit("", -1, "other", 2);
    commit(PRODUCER, "t", 5);
    commit(OTHER, "t", 6);
    commit(OTHER, "new", 7);
    assertEquals(unstable("t"), stable("t"));
    assertEquals(unstable("new"), stable("new"));
    assertEquals(2, stable("other").offset());
    assertEquals(1, g.committed("t"));
    assertEquals(-1, g.committed("new"));
    OffsetsFetched all =
        g.respond(g.send(new FetchOffsets(null, true, null, -1)), OffsetsFetched.class);
    assertEquals(List.of(stable("other"), unstable("t")), all.offsets());
    g.end(PRODUCER, true);
    assertEquals("the other transaction is open", unstable("t"), stable("t"));
    g.end(OTHER, false);
    assertEquals(5, stable("t").offset());
    assertEquals(-1, stable("new").offset());
    assertEquals(Errors.NONE, stable("new").error());
  }

  @Test
  public void pendingOffsetsOutliveTheCoordinator() {
    commit(PRODUCER, "t", 5);
    g.restart();
    assertEquals(unstable("t"), stable("t"));
    assertEquals(Set.of(PRODUCER), g.group().openTransactions());
    g.end(PRODUCER, true);
    assertEquals(5, g.committed("t"));
    assertEquals(Set.of(), g.group().openTransactions());
  }

  @Test
  public void deletedOffsetsDoNotComeBack() {
    g.commit("", -1, "a", 1);
    commit(PRODUCER, "a", 2);
    commit(PRODUCER, "b", 2);
    commit(PRODUCER, "c", 2);
    commit(PRODUCER, "d", 2);
    g.send(new DeleteOffsets(List.of(new TopicPartition("a", 0), new TopicPartition("b", 0))));
    g.send(new TopicsDeleted("c"::equals));
    g.end(PRODUCER, true);
    assertEquals(-1, g.committed("a"));
    assertEquals(-1, g.committed("b"));
    assertEquals(-1, g.committed("c"));
    assertEquals(2, g.committed("d"));
  }

  @Test
  public void aDeletedGroupDoesNotComeBack() {
    g.commit("", -1, "a", 1);
    commit(PRODUCER, "a", 5);
    commit(PRODUCER, "b", 5);
    assertEquals(Errors.NONE, g.respond(g.send(new Delete()), Deleted.class).error());
    g.restart();
    g.end(PRODUCER, true);
    assertFalse(g.group().exists());
  }

  @Test
  public void nothingExpiresWhileItIsPending() {
    g.commit("", -1, "old", 1);
    g.commit("", -1, "t", 1);
    commit(PRODUCER, "t", 5);
    g.pass(RETENTION_MS + CHECK_MS);
    assertEquals(-1, g.committed("old"));
    assertEquals(1, g.committed("t"));
    g.end(PRODUCER, false);
    g.pass(CHECK_MS);
    assertFalse(g.group().exists());
  }

  @Test
  public void aGroupWithOnlyPendingOffsetsExists() {
    Joined member = g.stableAlone();
    g.leave(member.memberId());
    commit(PRODUCER, "t", 5);
    g.pass(RETENTION_MS + CHECK_MS);
    assertTrue(g.group().exists());
    assertEquals("consumer", g.group().view().protocolType());
    g.end(PRODUCER, false);
    g.pass(CHECK_MS);
    assertFalse(g.group().exists());
  }

  @Test
  public void aMemberCommitsInItsGenerationOnly() {
    Joined old = g.stableAlone();
    Joined now = g.joined(g.send(g.join(old.memberId(), null)));
    g.sync(now, Map.of());
    assertEquals(Errors.NONE, commit(now.memberId(), null, now.generation()));
    assertEquals(Errors.ILLEGAL_GENERATION, commit(old.memberId(), null, old.generation()));
    assertEquals(Errors.ILLEGAL_GENERATION, commit(old.memberId(), null, -1));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, commit("stranger", null, now.generation()));
    assertEquals(Errors.UNKNOWN_MEMBER_ID, commit("", "instance", -1));
    assertEquals("an old producer names no member", Errors.NONE, commit("", null, -1));
  }

  @Test
  public void aReplacedStaticMemberIsFenced() {
    Joined first = g.joined(g.send(g.join("", "i", "range")));
    g.sync(first, Map.of());
    Joined second = g.joined(g.send(g.join("", "i", "range")));
    assertEquals(Errors.FENCED_INSTANCE_ID, commit(first.memberId(), "i", first.generation()));
    assertEquals(Errors.NONE, commit(second.memberId(), "i", second.generation()));
  }

  @Test
  public void aRebalanceDoesNotRejectATransactionsOffsets() {
    Joined leader = g.joined(g.send(g.newMember()));
    assertEquals(
        Errors.REBALANCE_IN_PROGRESS,
        g.commit(leader.memberId(), leader.generation(), "t", 1).error());
    assertEquals(Errors.NONE, commit(leader.memberId(), null, leader.generation()));
    g.sync(leader, Map.of());
    g.send(g.newMember());
    assertEquals("PreparingRebalance", g.group().view().state());
    assertEquals(Errors.NONE, commit(leader.memberId(), null, leader.generation()));
  }

  @Test
  public void aGenerationOfAnUnknownGroupIsRejected() {
    assertEquals(Errors.ILLEGAL_GENERATION, commit("m", null, 3));
    assertFalse(g.group().exists());
    assertEquals(Errors.NONE, commit("", null, -1));
    assertTrue(g.group().exists());
    assertEquals("Empty", g.group().view().state());
  }

  /** Plain and transactional commits, markers and deletions of one partition in any order. */
  @Test
  public void theNewestCommittedRecordCounts() {
    Random random = seeds.random();
    for (int i = 0; i < 20_000; i++) {
      long producer = random.nextInt(3);
      long place = g.journal().size();
      switch (random.nextInt(8)) {
        case 0 -> g.end(producer, random.nextBoolean());
        case 1 -> g.send(new TopicsDeleted("t"::equals));
        case 2 -> g.restart();
        case 3, 4 -> g.commit("", -1, "t", place);
        default -> commit(producer, "t", place);
      }
      assertEquals(newestCommitted(), g.committed("t"));
      if (random.nextInt(100) == 0) {
        g.journal().clear();
        g.restart();
      }
    }
  }

  /** Searches the log backwards. Commits have their own place in the log as their offset. */
  private long newestCommitted() {
    Map<Long, Boolean> ended = new HashMap<>();
    for (int i = g.journal().size() - 1; i >= 0; i--) {
      GroupEvent event = g.journal().get(i);
      if (event instanceof TransactionEnded marker) {
        ended.put(marker.producerId(), marker.committed());
      } else if (event instanceof OffsetRemoved) {
        return -1;
      } else if (event instanceof OffsetStored
          || event instanceof OffsetPending pending
              && ended.getOrDefault(pending.producerId(), false)) {
        return i;
      }
    }
    return -1;
  }

  private FetchedOffset stable(String topic) {
    return g.respond(
            g.send(
                new FetchOffsets(
                    List.of(new OffsetQuery(Uuid.ZERO_UUID, topic, 0)), true, null, -1)),
            OffsetsFetched.class)
        .offsets()
        .get(0);
  }

  private static FetchedOffset unstable(String topic) {
    return new FetchedOffset(Errors.UNSTABLE_OFFSET_COMMIT, topic, 0, -1, -1, "");
  }

  @Test
  public void aLaterCommitOfSeveralPartitionsWinsOverAPendingOffset() {
    commit(PRODUCER, "t", 1);
    List<OffsetToCommit> offsets =
        Stream.of("a", "b", "t")
            .map(topic -> new OffsetToCommit(Uuid.ZERO_UUID, topic, 0, 9, -1, ""))
            .toList();
    g.send(new CommitOffsets("", null, -1, -1, offsets, true));
    g.end(PRODUCER, true);
    assertEquals(9, g.committed("t"));
  }

  private Errors commit(long producerId, String topic, long offset) {
    return commit(producerId, "", null, -1, topic, offset);
  }

  private Errors commit(String memberId, String instanceId, int generation) {
    return commit(PRODUCER, memberId, instanceId, generation, "t", 1);
  }

  private Errors commit(
      long producerId,
      String memberId,
      String instanceId,
      int generation,
      String topic,
      long offset) {
    OffsetToCommit toCommit = new OffsetToCommit(Uuid.ZERO_UUID, topic, 0, offset, -1, "");
    CommitOffsets commit =
        new CommitOffsets(memberId, instanceId, generation, -1, List.of(toCommit), false);
    return g.respond(
            g.send(new CommitInTransaction(producerId, (short) 0, null, commit)),
            OffsetsCommitted.class)
        .error();
  }
}
