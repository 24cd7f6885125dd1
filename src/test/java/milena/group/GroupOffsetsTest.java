package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupRequest.DeleteOffsets;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupRequest.TopicsDeleted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsDeleted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupTopics.GroupTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Commit, fetch, deletion and expiry of offsets. */
public class GroupOffsetsTest extends JUnitSuite {
  private static final long RETENTION_MS = 3_600_000;
  private static final long CHECK_MS = 60_000;
  private final GroupDriver g = GroupDriver.withoutDelay();

  @Test
  public void anyoneCommitsToAGroupWithoutMembers() {
    assertEquals(Errors.NONE, g.commit("", -1, "t", 5).error());
    assertEquals(5, g.committed("t"));
    assertEquals(-1, g.committed("other"));
    g.restart();
    assertEquals(5, g.committed("t"));
    assertEquals("Empty", g.group().view().state());
    assertEquals("", g.group().view().protocolType());
  }

  @Test
  public void aGenerationOfAnUnknownGroupIsRejected() {
    assertEquals(Errors.GROUP_ID_NOT_FOUND, g.commit("m", 3, "t", 5).error());
    CommitOffsets old = new CommitOffsets("m", null, 3, -1, List.of(), false);
    assertEquals(Errors.ILLEGAL_GENERATION, g.respond(g.send(old), OffsetsCommitted.class).error());
  }

  @Test
  public void aMembersCommitKeepsItAlive() {
    Joined alone = g.stableAlone();
    for (int i = 0; i < 5; i++) {
      g.pass(GroupDriver.SESSION_MS - 1);
      assertEquals(Errors.NONE, g.commit(alone.memberId(), alone.generation(), "t", i).error());
    }
    assertEquals(4, g.committed("t"));
  }

  @Test
  public void tooMuchMetadataIsRejectedForItsPartitionOnly() {
    CommitOffsets commit =
        new CommitOffsets(
            "",
            null,
            -1,
            -1,
            List.of(
                new OffsetToCommit(Uuid.ZERO_UUID, "t", 0, 1, -1, "x".repeat(17)),
                new OffsetToCommit(Uuid.ZERO_UUID, "t", 1, 2, 4, "x".repeat(16))),
            true);
    assertEquals(
        List.of(Errors.OFFSET_METADATA_TOO_LARGE, Errors.NONE),
        g.respond(g.send(commit), OffsetsCommitted.class).partitions());
    OffsetsFetched all =
        g.respond(g.send(new FetchOffsets(null, false, null, -1)), OffsetsFetched.class);
    assertEquals(1, all.offsets().size());
    assertEquals(4, all.offsets().get(0).leaderEpoch());
  }

  @Test
  public void anOffsetOfAnotherTopicWithTheSameNameIsNotReturned() {
    Uuid then = new Uuid(1, 1);
    Uuid now = new Uuid(2, 2);
    g.send(
        new CommitOffsets(
            "", null, -1, -1, List.of(new OffsetToCommit(then, "t", 0, 9, -1, "")), true));
    assertEquals(9, fetched(then));
    assertEquals(-1, fetched(now));
    assertEquals("a request by name ignores the id", 9, fetched(Uuid.ZERO_UUID));
  }

  private long fetched(Uuid topicId) {
    return g.respond(
            g.send(new FetchOffsets(List.of(new OffsetQuery(topicId, "t", 0)), false, null, -1)),
            OffsetsFetched.class)
        .offsets()
        .get(0)
        .offset();
  }

  @Test
  public void offsetsOfTopicsInUseAreNotDeleted() {
    Joined member = g.joined(g.send(consumerOf("read")));
    g.sync(member, Map.of());
    g.commit(member.memberId(), 1, "read", 1);
    g.commit(member.memberId(), 1, "left", 2);
    OffsetsDeleted deleted =
        g.respond(
            g.send(
                new DeleteOffsets(
                    List.of(new TopicPartition("read", 0), new TopicPartition("left", 0)))),
            OffsetsDeleted.class);
    assertEquals(List.of(Errors.GROUP_SUBSCRIBED_TO_TOPIC, Errors.NONE), deleted.partitions());
    assertEquals(1, g.committed("read"));
    assertEquals(-1, g.committed("left"));
  }

  @Test
  public void offsetsOfOtherProtocolsGroupsAreDeletedOnlyWhenEmpty() {
    Join join = g.newMember();
    Joined member =
        g.joined(
            g.send(
                new Join(
                    "",
                    null,
                    "c",
                    "h",
                    10_000,
                    1_000,
                    "connect",
                    join.protocols(),
                    "x",
                    false,
                    false,
                    null)));
    g.sync(member, Map.of());
    DeleteOffsets delete = new DeleteOffsets(List.of(new TopicPartition("t", 0)));
    assertEquals(Errors.NON_EMPTY_GROUP, g.respond(g.send(delete), OffsetsDeleted.class).error());
    g.leave(member.memberId());
    assertEquals(Errors.NONE, g.respond(g.send(delete), OffsetsDeleted.class).error());
    GroupDriver none = GroupDriver.withoutDelay();
    assertEquals(
        Errors.GROUP_ID_NOT_FOUND, none.respond(none.send(delete), OffsetsDeleted.class).error());
  }

  @Test
  public void offsetsOfDeletedTopicsAreDeleted() {
    g.commit("", -1, "a", 1);
    g.commit("", -1, "b", 1);
    g.send(new TopicsDeleted(Set.of("a", "c")::contains));
    assertEquals(-1, g.committed("a"));
    assertEquals(1, g.committed("b"));
  }

  @Test
  public void anOffsetWithATopicIdIsDeletedOnlyIfThatTopicIsKnownToBeGone() {
    g.topics.with("live", 1).with("deleted", 1).with("recreated", 1);
    g.send(commitOf(g.topics.find("live").id(), "live", -1));
    g.send(commitOf(g.topics.find("deleted").id(), "deleted", -1));
    g.send(commitOf(new Uuid(8, 1), "recreated", -1));
    g.send(commitOf(new Uuid(8, 2), "unknown", -1));
    g.topics.delete("deleted");

    g.topics.mayBeOutdated = true;
    g.send(new TopicsDeleted(name -> true));
    assertEquals(List.of("live", "recreated", "unknown"), topicsWithOffsets());

    g.topics.mayBeOutdated = false;
    g.send(new TopicsDeleted(name -> true));
    assertEquals(List.of("live", "unknown"), topicsWithOffsets());
  }

  @Test
  public void offsetsOfADeletedTopicAreHiddenUntilItIsUndeleted() {
    GroupTopic topic = deleteWithGracePeriod();
    assertEquals(-1, g.committed("deleted"));
    assertEquals(
        List.of(), g.group().fetch(new FetchOffsets(null, false, null, -1), g.topics).offsets());
    g.restart();
    g.pass(600_000);

    g.topics.undelete(topic);

    assertEquals(5, g.committed("deleted"));
  }

  @Test
  public void aNewTopicOfTheSameNameDoesNotGetTheKeptOffsets() {
    deleteWithGracePeriod();
    g.topics.with("deleted", 1);
    assertEquals(-1, g.committed("deleted"));
  }

  @Test
  public void keptOffsetsAreDeletedAfterTheGracePeriod() {
    deleteWithGracePeriod();
    assertEquals(List.of("deleted"), topicsWithOffsets());

    g.topics.mayReturn = false;
    g.pass(600_000);

    assertEquals(List.of(), topicsWithOffsets());
  }

  private GroupTopic deleteWithGracePeriod() {
    GroupTopic topic = g.topics.with("deleted", 1).find("deleted");
    var offset = new OffsetToCommit(topic.id(), "deleted", 0, 5, -1, "");
    g.send(new CommitOffsets("", null, -1, -1, List.of(offset), true));
    g.topics.mayReturn = true;
    g.topics.delete("deleted");
    g.send(new TopicsDeleted("deleted"::equals));
    return topic;
  }

  @Test
  public void aDeletionFromBeforeARollbackRemovesOffsetsOnlyOnceThatIsAccepted() {
    g.topics.with("deleted", 1);
    g.send(commitOf(g.topics.find("deleted").id(), "deleted", -1));
    g.topics.delete("deleted");

    g.topics.mayBeOutdated = true;
    g.send(new TopicsDeleted("other"::equals));
    assertEquals(List.of("deleted"), topicsWithOffsets());

    g.topics.mayBeOutdated = false;
    g.send(new TopicsDeleted("other"::equals));
    assertEquals(List.of(), topicsWithOffsets());
  }

  @Test
  public void anOffsetDoesNotExpireWhileANewerCommitIsBeingWritten() {
    g.commit("", -1, "t", 5);
    g.pass(RETENTION_MS - 1);
    Runnable write = g.sendUnwritten(commitOf(Uuid.ZERO_UUID, "t", -1));
    g.pass(2 * CHECK_MS);
    assertEquals(5, g.committed("t"));
    write.run();
    assertEquals(9, g.committed("t"));
  }

  @Test
  public void deletingTheGroupDeletesWrittenAndUnwrittenCommits() {
    g.commit("", -1, "a", 5);
    Runnable commit = g.sendUnwritten(commitOf(Uuid.ZERO_UUID, "b", -1));
    Runnable deletion = g.sendUnwritten(new Delete());
    commit.run();
    deletion.run();
    assertEquals(List.of(), topicsWithOffsets());
  }

  @Test
  public void aSkippedCheckExpiresNothing() {
    g.commit("", -1, "t", 5);
    g.nowMs += RETENTION_MS + CHECK_MS;
    g.group().skipExpiry(g.nowMs);
    g.pass(CHECK_MS - 1);
    assertEquals(5, g.committed("t"));
    g.pass(1);
    assertEquals(-1, g.committed("t"));
  }

  @Test
  public void anOffsetLastsForItsOwnRetentionHoweverLong() {
    g.send(commitOf(Uuid.ZERO_UUID, "longer", 2 * RETENTION_MS));
    g.send(commitOf(Uuid.ZERO_UUID, "longest", Long.MAX_VALUE));
    g.pass(RETENTION_MS + CHECK_MS);
    assertEquals(List.of("longer", "longest"), topicsWithOffsets());
  }

  private static CommitOffsets commitOf(Uuid topicId, String topic, long retentionMs) {
    return new CommitOffsets(
        "", null, -1, retentionMs, List.of(new OffsetToCommit(topicId, topic, 0, 9, -1, "")), true);
  }

  /** Without metadata that shows a deletion, a fetch returns all offsets that are stored. */
  private List<String> topicsWithOffsets() {
    return g
        .group()
        .fetch(new FetchOffsets(null, false, null, -1), new KnownTopics())
        .offsets()
        .stream()
        .map(offset -> offset.topic())
        .toList();
  }

  @Test
  public void withoutMembersRetentionStartsAtTheCommit() {
    g.commit("", -1, "old", 1);
    g.pass(RETENTION_MS / 2);
    g.commit("", -1, "young", 1);
    g.pass(RETENTION_MS / 2 + CHECK_MS);
    assertEquals(-1, g.committed("old"));
    assertEquals(1, g.committed("young"));
    g.pass(RETENTION_MS);
    assertFalse(g.group().exists());
  }

  @Test
  public void retentionStartsWhenTheGroupBecomesEmpty() {
    Joined member = g.stableAlone();
    g.commit(member.memberId(), 1, "t", 1);
    for (long ms = 0; ms < RETENTION_MS; ms += 5_000) {
      g.pass(5_000);
      g.heartbeat(member);
    }
    g.leave(member.memberId());
    g.pass(RETENTION_MS - 1);
    assertEquals(1, g.committed("t"));
    g.restart();
    g.pass(CHECK_MS + 1);
    assertEquals(-1, g.committed("t"));
    assertFalse("the group goes with its last offset", g.group().exists());
  }

  @Test
  public void aCommitToAnEmptyGroupRestartsRetention() {
    Joined member = g.stableAlone();
    g.leave(member.memberId());
    g.pass(RETENTION_MS - 1);
    g.commit("", -1, "t", 1);
    g.pass(CHECK_MS + 1);
    assertEquals(1, g.committed("t"));
    g.pass(RETENTION_MS);
    assertEquals(-1, g.committed("t"));
  }

  @Test
  public void aConsumerGroupKeepsTheOffsetsOfItsSubscribedTopics() {
    for (String topic : List.of("t", "deleted", "expired")) {
      g.commit("", -1, topic, 5);
    }
    g.setWallClock(RETENTION_MS);
    ConsumerScript group = new ConsumerScript(g).play("topic t 1", "a joins t -> 2 t0");

    g.send(
        new DeleteOffsets(List.of(new TopicPartition("t", 0), new TopicPartition("deleted", 0))));
    assertEquals(List.of("expired", "t"), topicsWithOffsets());
    group.play("pass 30000", "a at 2 -> 2", "pass 30000");
    assertEquals(List.of("t"), topicsWithOffsets());
  }

  @Test
  public void aToolCommitsToAConsumerGroupOnlyWhileItIsEmpty() {
    ConsumerScript group = new ConsumerScript(g).play("topic t 1", "a joins t -> 2 t0");
    assertEquals(Errors.UNKNOWN_MEMBER_ID, g.commit("", -1, "t", 5).error());
    group.act("a leaves");
    assertEquals(Errors.UNKNOWN_MEMBER_ID, g.commit("a", 0, "t", 5).error());
    assertEquals(Errors.NONE, g.commit("", -1, "t", 5).error());
  }

  @Test
  public void offsetsOfUnreadTopicsExpireInALiveGroup() {
    Joined member = g.joined(g.send(consumerOf("read")));
    g.sync(member, Map.of());
    g.commit(member.memberId(), 1, "read", 1);
    g.commit(member.memberId(), 1, "left", 1);
    for (long ms = 0; ms < RETENTION_MS + CHECK_MS; ms += 5_000) {
      g.pass(5_000);
      g.heartbeat(member);
    }
    assertEquals(1, g.committed("read"));
    assertEquals(-1, g.committed("left"));
  }

  @Test
  public void anOffsetsOwnRetentionComesFirst() {
    g.send(
        new CommitOffsets(
            "",
            null,
            -1,
            1_000,
            List.of(new OffsetToCommit(Uuid.ZERO_UUID, "t", 0, 9, -1, "")),
            true));
    g.pass(CHECK_MS);
    assertEquals(-1, g.committed("t"));
  }

  @Test
  public void deletingTheGroupDeletesItsOffsets() {
    g.commit("", -1, "t", 1);
    g.send(new Delete());
    assertEquals(-1, g.committed("t"));
    assertFalse(g.group().exists());
    assertTrue(g.journal().size() > 1);
  }

  private Join consumerOf(String topic) {
    ByteBuffer said =
        MessageUtil.toVersionPrefixedByteBuffer(
            (short) 3, new ConsumerProtocolSubscription().setTopics(List.of(topic)));
    byte[] metadata = new byte[said.remaining()];
    said.get(metadata);
    return new Join(
        "",
        null,
        "c",
        "h",
        GroupDriver.SESSION_MS,
        GroupDriver.REBALANCE_MS,
        "consumer",
        List.of(new Protocol("range", metadata)),
        "x",
        false,
        false,
        null);
  }
}
