package milena.group;

import static milena.group.message.GroupType.CONSUMER;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerMember;
import milena.group.consumer.ConsumerMember.ClassicMember;
import milena.group.consumer.PatternStored;
import milena.group.consumer.PatternStored.MatchedTopics;
import milena.group.message.GroupEvent;
import milena.group.message.GroupRequest.Protocol;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.CurrentAssignment.State;
import milena.group.modern.ModernEvent.AssignedStored;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpoch;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.modern.ModernEvent.TargetStored;
import milena.group.record.GroupRecords;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The records of consumer groups against bytes that Apache Kafka 4.3.1's own codecs wrote. */
public class ConsumerRecordsTest extends JUnitSuite {
  private static final Uuid TOPIC = new Uuid(1, 2);

  private record Example(GroupEvent event, GroupEvent removal, String key, String value) {}

  private static final List<Example> EXAMPLES =
      List.of(
          new Example(
              new EpochStored(CONSUMER, new GroupEpoch(7, 9)),
              new EpochStored(CONSUMER, null),
              "000300026731",
              "0000000000070100080000000000000009"),
          new Example(
              new MemberStored<>(
                  CONSUMER,
                  "m1",
                  new ConsumerMember(
                      "i1", null, "c", "/127.0.0.1", List.of("t1"), "t.*", 300_000, "range", null)),
              new MemberStored<>(CONSUMER, "m1", null),
              "00050002673100026d31",
              "00000369310002630b2f3132372e302e302e310203743104742e2a000493e00672616e676501000100"),
          new Example(
              new TargetEpochStored(CONSUMER, new TargetEpoch(7, 1_700_000_000_123L)),
              new TargetEpochStored(CONSUMER, null),
              "000600026731",
              "0000000000070100080000018bcfe5687b"),
          new Example(
              new TargetStored<>(CONSUMER, "m1", Set.of(partition(0), partition(3))),
              new TargetStored<>(CONSUMER, "m1", null),
              "00070002673100026d31",
              "000002000000000000000100000000000000020300000000000000030000"),
          new Example(
              new AssignedStored<>(
                  CONSUMER,
                  "m1",
                  new CurrentAssignment<>(
                      7,
                      6,
                      State.UNREVOKED,
                      Map.of(partition(0), 5, partition(3), 7),
                      Map.of(partition(1), 5))),
              new AssignedStored<>(CONSUMER, "m1", null),
              "00080002673100026d31",
              "0000000000070000000601020000000000000001000000000000000203000000000000000301000903000000050000000702000000000000000100000000000000020200000001010005020000000500"),
          new Example(
              new PatternStored("t.*", new MatchedTopics(Set.of("t1", "t2"), 8, 9)),
              new PatternStored("t.*", null),
              "0010000267310003742e2a",
              "0000030374310374320000000000000008000000000000000900"));

  private static final String CLASSIC_MEMBER =
      "000000027202630b2f3132372e302e302e3101000000000500010011010000afc8020672616e67650301020000";
  private static final String ASSIGNED_WITHOUT_EPOCHS =
      "000000000007000000060002000000000000000100000000000000020200000000010001000100";

  private static TopicIdPartition partition(int index) {
    return new TopicIdPartition(TOPIC, index);
  }

  @Test
  public void writesAndReadsAsKafkaDoes() {
    for (Example each : EXAMPLES) {
      assertEquals(each.key(), hex(GroupRecords.key("g1", each.event())));
      assertEquals(each.value(), hex(GroupRecords.value(each.event())));
      assertEquals(each.event(), read(each.key(), each.value()));
      assertEquals(each.key(), hex(GroupRecords.key("g1", each.removal())));
      assertNull(GroupRecords.value(each.removal()));
      assertEquals(each.removal(), read(each.key(), null));
    }
  }

  @Test
  public void keepsWhatAClassicMemberHasSaid() {
    ConsumerMember member =
        (ConsumerMember) ((MemberStored<?>) read("00050002673100026d31", CLASSIC_MEMBER)).value();
    assertEquals("r", member.rackId());
    ClassicMember classic = member.classic();
    assertEquals(45_000, classic.sessionTimeoutMs());
    Protocol protocol = classic.protocols().get(0);
    assertEquals("range", protocol.name());
    assertArrayEquals(new byte[] {1, 2}, protocol.metadata());
    assertEquals(
        CLASSIC_MEMBER, hex(GroupRecords.value(new MemberStored<>(CONSUMER, "m1", member))));
  }

  /** Earlier versions of Kafka didn't store since when a member has a partition. */
  @Test
  public void partitionsWithoutAnEpochHaveTheirMembers() {
    GroupEvent read = read("00080002673100026d31", ASSIGNED_WITHOUT_EPOCHS);
    assertEquals(
        new AssignedStored<>(
            CONSUMER,
            "m1",
            new CurrentAssignment<>(7, 6, State.STABLE, Map.of(partition(0), 7), Map.of())),
        read);
  }

  /** Kafka 4.0 stored the topics of a group, and later versions don't. */
  @Test
  public void skipsWhatNobodyNeedsAnyMore() {
    assertTrue(GroupRecords.read(bytes("000400026731"), bytes("000001")).isEmpty());
  }

  private static GroupEvent read(String key, String value) {
    GroupRecords.Read read =
        GroupRecords.read(bytes(key), value == null ? null : bytes(value)).orElseThrow();
    assertEquals("g1", read.groupId());
    return read.event();
  }

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }

  private static String hex(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
