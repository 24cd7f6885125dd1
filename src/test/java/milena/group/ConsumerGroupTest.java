package milena.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertNull;

import java.util.List;
import java.util.Set;
import milena.common.PatternLimits;
import milena.group.consumer.ConsumerRequest.Heartbeat;
import milena.group.consumer.ConsumerResponse;
import milena.group.consumer.TopicPatterns;
import milena.group.message.GroupRequest.Leave;
import milena.group.message.GroupRequest.Leave.Leaver;
import milena.group.message.GroupResponse.Left;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpochStored;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What members of a consumer group hear. {@link ConsumerScript} explains the lines. */
public class ConsumerGroupTest extends JUnitSuite {
  private final ConsumerScript group = new ConsumerScript(GroupDriver.withoutDelay());

  /** Two members share four partitions. */
  private ConsumerScript pair() {
    return group.play(
        "topic t 4",
        "a joins t                  -> 2 t0 t1 t2 t3",
        "b joins t                  -> 3 none",
        "a at 2                     -> 2 t0 t1",
        "a at 2 has t0 t1           -> 3",
        "b at 3                     -> 3 t2 t3",
        "state                      -> Stable");
  }

  @Test
  public void partitionsMoveWhenTheirOwnerHasLetGo() {
    group.play(
        "topic t 4",
        "a at 2                     -> UNKNOWN_MEMBER_ID",
        "a joins t                  -> 2 t0 t1 t2 t3",
        "c at 2                     -> UNKNOWN_MEMBER_ID",
        "b joins t                  -> 3 none",
        "state                      -> Reconciling",
        "a at 2                     -> 2 t0 t1",
        "a at 2                     -> 2",
        "a at 2 has t0 t1 t2 t3     -> 2",
        "b at 3                     -> 3",
        "a at 2 has t0 t1           -> 3",
        "b at 3                     -> 3 t2 t3",
        "state                      -> Stable");
  }

  @Test
  public void aMemberThatNeverLetsGoIsRemoved() {
    group.play(
        "topic t 4",
        "a joins t                  -> 2 t0 t1 t2 t3",
        "b joins t                  -> 3 none",
        "a at 2                     -> 2 t0 t1",
        "pass 30000",
        "a at 2                     -> 2",
        "b at 3                     -> 3",
        "pass 30000",
        "a at 2                     -> UNKNOWN_MEMBER_ID",
        "b at 3                     -> 4 t0 t1 t2 t3");
  }

  @Test
  public void aLostResponseIsRepeatedAndOtherEpochsAreFenced() {
    pair()
        .play(
            "a at 2 has t0 t1           -> 3 t0 t1",
            "a at 2 has t2              -> FENCED_MEMBER_EPOCH",
            "a at 2                     -> FENCED_MEMBER_EPOCH",
            "a at 4                     -> FENCED_MEMBER_EPOCH",
            "a joins t                  -> 3 t0 t1",
            "a at 3                     -> 3");
  }

  /** Otherwise it would hold up the rebalance until its timeout. */
  @Test
  public void aMemberNeedNotLetGoOfWhatItNeverHeardOf() {
    pair()
        .play(
            "c joins t                  -> 4 none",
            "b at 3 has                 -> 4 t2",
            "c at 4                     -> 4 t3");
  }

  @Test
  public void aNewCoordinatorGoesOn() {
    pair()
        .play(
            "restart",
            "a at 3                     -> 3",
            "b at 3                     -> 3",
            "state                      -> Stable",
            "pass 44999",
            "a at 3                     -> 3",
            "pass 1",
            "b at 3                     -> UNKNOWN_MEMBER_ID");
  }

  @Test
  public void newPartitionsAreAssigned() {
    pair()
        .play(
            "topic t 6",
            "a at 3                     -> 4 t0 t1 t4",
            "b at 3                     -> 4 t2 t3 t5",
            "c joins x                  -> 5 none",
            "topic x 1",
            "c at 5                     -> 6 x0");
  }

  @Test
  public void membersThatJoinTogetherCauseOneTarget() {
    group.driver.settings.put("consumer.assignment.interval.ms", 1000);
    group.play(
        "topic t 4",
        "a joins t                  -> 2 t0 t1 t2 t3",
        "b joins t                  -> 2 none",
        "c joins t                  -> 2 none",
        "state                      -> Assigning",
        "pass 1000",
        "a at 2                     -> 2 t0 t1",
        "a at 2 has t0 t1           -> 4",
        "b at 2                     -> 4 t3",
        "c at 2                     -> 4 t2");
    assertEquals(
        2, group.driver.journal().stream().filter(TargetEpochStored.class::isInstance).count());
  }

  @Test
  public void whatIsWantedBackStaysUntilItWasLetGo() {
    group.play(
        "topic t 4",
        "a joins t                  -> 2 t0 t1 t2 t3",
        "b joins t                  -> 3 none",
        "a at 2                     -> 2 t0 t1",
        "b leaves                   -> -1",
        "a at 2                     -> 2",
        "a at 2 has t0 t1           -> 4 t0 t1 t2 t3");
  }

  @Test
  public void unsubscribedTopicsAreTakenAwayAtOnce() {
    group.driver.settings.put("consumer.assignment.interval.ms", 1000);
    group.play(
        "topic t 1",
        "topic u 1",
        "a joins t u                -> 2 t0 u0",
        "a at 2 wants t             -> 2 t0",
        "state                      -> Assigning");
  }

  @Test
  public void patternsMatchWholeNames() {
    group.play(
        "topic foo1 1",
        "topic xfoo1 1",
        "a joins /foo.*/            -> 2 none",
        "match",
        "a at 2                     -> 3 foo10",
        "topic foo2 1",
        "a at 3                     -> 3",
        "match",
        "a at 3                     -> 3",
        "pass 10000",
        "a at 3                     -> 3",
        "match",
        "a at 3                     -> 4 foo10 foo20");
  }

  /** Matching all topics takes long, and the cluster's metadata may change all the time. */
  @Test
  public void patternsAreMatchedAgainOnlyWhenThatCanHelp() {
    group.play("topic t 1", "a joins /t.*/ -> 2 none");
    assertEquals("it is under way", Set.of(), toBeMatched(2));
    group.play("pass 10000");
    assertEquals("the result was lost", Set.of("t.*"), toBeMatched(2));
    group.play("match", "a at 2 -> 3 t0", "topic t 2", "pass 10000", "a at 3 -> 4 t0 t1");
    assertEquals("there is no new topic", Set.of(), toBeMatched(4));
    group.play("topic u 1");
    assertEquals(Set.of("t.*"), toBeMatched(4));
  }

  @Test
  public void aPatternIsMatchedAtOnceWhenAMemberReturnsToIt() {
    group.play(
        "topic t 1",
        "topic u 1",
        "a joins /t.*/              -> 2 none",
        "match",
        "a at 2                     -> 3 t0",
        "a leaves                   -> -1",
        "a joins u                  -> 5 u0",
        "a leaves                   -> -1",
        "a joins /t.*/              -> 7 none",
        "match",
        "a at 7                     -> 8 t0");
  }

  private Set<String> toBeMatched(int epoch) {
    Heartbeat heartbeat =
        new Heartbeat("a", epoch, null, null, "client", "/127.0.0.1", -1, null, null, null, null);
    return ((ConsumerResponse.Heartbeat) group.driver.ask(heartbeat)).unmatched();
  }

  @Test
  public void choosingAnotherAssignorRebalances() {
    group.play("topic t 2");
    group.act("a joins t");
    var heartbeat =
        new Heartbeat("a", 2, null, null, "client", "/127.0.0.1", -1, null, null, "range", null);
    assertEquals(3, ((ConsumerResponse.Heartbeat) group.driver.ask(heartbeat)).epoch());
  }

  @Test
  public void inALargeGroupMembersThatWaitComeBackEarly() {
    group.play("topic t 100");
    group.act("a joins t");
    group.act("m2 joins t");
    assertEquals("a small group", 5_000, intervalMs("m2", 3));
    for (int i = 3; i <= 100; i++) {
      group.act("m" + i + " joins t");
    }
    assertEquals(1_000, intervalMs("m100", 101));

    group.act("a at 2 has");

    assertEquals("it has its partition", 5_000, intervalMs("m100", 101));
  }

  private int intervalMs(String id, int epoch) {
    Heartbeat heartbeat =
        new Heartbeat(id, epoch, null, null, "client", "/127.0.0.1", -1, null, null, null, null);
    return ((ConsumerResponse.Heartbeat) group.driver.ask(heartbeat)).heartbeatIntervalMs();
  }

  @Test
  public void aPatternThatWouldFillTheMemoryIsRejected() {
    assertNull(PatternLimits.fault("a|b.+"));
    assertNull(PatternLimits.fault("(\\d{1,3}\\.){3}\\d{1,3}|([a-z]{1,100}-){5}"));
    assertNull(PatternLimits.fault("topic|".repeat(5_000)));
    assertNotNull(PatternLimits.fault("("));
    assertNotNull(PatternLimits.fault("((a{1000}){1000}){1000}"));
    assertNotNull(PatternLimits.fault("a{1000}(?i){1000}"));
    assertNotNull(PatternLimits.fault("a{1000}\\Q\\E{1000}"));
    assertNotNull(PatternLimits.fault("(".repeat(16_000) + ")".repeat(16_000)));
  }

  @Test
  public void aPatternThatWouldFillTheStackIsRejected() {
    assertNotNull(PatternLimits.fault("a?".repeat(16_000) + "x"));
    assertNotNull(PatternLimits.fault("a*".repeat(16_000)));
    assertNotNull(PatternLimits.fault("a{0,1}".repeat(5_000)));
    assertNotNull(PatternLimits.fault("\\b".repeat(16_000)));
    assertNotNull(PatternLimits.fault("(" + "(|)".repeat(100) + "){300}"));
    assertNotNull(PatternLimits.fault("(" + "a?".repeat(20) + "){1000}"));

    String longest = "a?".repeat(2_000) + "x";
    assertNull(PatternLimits.fault(longest));
    assertEquals(Set.of("aax"), TopicPatterns.match(longest, List.of("aax", "b"), () -> false));
  }

  @Test(timeout = 60_000)
  public void aPatternThatWouldTakeForEverIsRejected() {
    for (String pattern : List.of("(?i)\u1c80", "(?si:[B-\\x{ffff}])", "\\pL|".repeat(8_000))) {
      assertNotNull(PatternLimits.fault(pattern));
      Assert.assertThrows(
          IllegalArgumentException.class,
          () -> TopicPatterns.match(pattern, List.of("t"), () -> false));
    }
    assertNull(PatternLimits.fault("(?i)[B-\\777]\\W[^a]\\p{Cyrillic}[[:^alpha:]]"));
    assertNull(PatternLimits.fault("\u1c80|" + "\\pL|".repeat(20)));
    Assert.assertThrows(
        IllegalArgumentException.class, () -> TopicPatterns.match("t", List.of("t"), () -> true));
  }

  @Test
  public void aStaticMemberComesBackToItsPartitions() {
    group.play(
        "topic t 2",
        "a.x joins t                -> 2 t0 t1",
        "b.x joins t                -> UNRELEASED_INSTANCE_ID",
        "b.x at 2                   -> FENCED_INSTANCE_ID",
        "b.y at 2                   -> UNKNOWN_MEMBER_ID",
        "a.x rests                  -> -2",
        "b.x joins t                -> 2 t0 t1",
        "a.x at 2                   -> FENCED_INSTANCE_ID",
        "b.x leaves                 -> -1",
        "state                      -> Empty");
  }

  @Test
  public void aStaticMemberThatStaysAwayIsRemoved() {
    group.play(
        "topic t 2",
        "a.x joins t                -> 2 t0 t1",
        "b joins t                  -> 3 none",
        "a.x rests                  -> -2",
        "pass 30000",
        "b at 3                     -> 3",
        "pass 15000",
        "b at 3                     -> 4 t0 t1");
  }

  @Test
  public void aLostRecordOfAMemberBlocksNoPartition() {
    group.play("topic t 1", "a joins t -> 2 t0");
    group.driver.journal().removeIf(event -> event instanceof MemberStored);
    group.play("restart", "b joins t -> 3 t0");
  }

  @Test
  public void anAdministratorRemovesMembersByTheirInstanceId() {
    group.play("topic t 2", "a.x joins t -> 2 t0 t1", "b joins t -> 3 none");
    Leave leave = new Leave(List.of(new Leaver("", "nobody"), new Leaver("", "x")));
    Left left = (Left) group.driver.ask(leave);
    assertEquals(Errors.UNKNOWN_MEMBER_ID.code(), left.members().get(0).errorCode());
    assertEquals(Errors.NONE.code(), left.members().get(1).errorCode());
    group.play("b at 3 -> 4 t0 t1");
  }

  @Test
  public void offsetsNeedAnEpochThatTheirPartitionHadToo() {
    pair()
        .play(
            "a commits t0 at 3          -> NONE",
            "a commits t0 at 2          -> NONE",
            "a commits t0 at 1          -> STALE_MEMBER_EPOCH",
            "a commits t0 at 4          -> STALE_MEMBER_EPOCH",
            "b commits t0 at 2          -> STALE_MEMBER_EPOCH",
            "c commits t0 at 2          -> UNKNOWN_MEMBER_ID",
            "a reads at 3               -> NONE",
            "a reads at 2               -> STALE_MEMBER_EPOCH",
            "c reads at 2               -> UNKNOWN_MEMBER_ID");
  }
}
