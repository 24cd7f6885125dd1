package milena.group;

import static org.junit.Assert.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitInTransaction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.Delete;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse.Described;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.OffsetsFetched;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** After a refused write, a group is as one that was read from the log. */
public class GroupRestoredTest extends JUnitSuite {
  private static final CommitOffsets COMMIT =
      new CommitOffsets(
          "", null, -1, -1, List.of(new OffsetToCommit(Uuid.ZERO_UUID, "t", 0, 9, -1, "")), true);

  private final GroupDriver g = GroupDriver.withoutDelay();

  @Test
  public void aNewGroupIsGone() {
    reject(COMMIT);
    Joined first = g.joined(g.send(g.newMember()));
    reject(assignment(first));
    assertEquals("GROUP_ID_NOT_FOUND", state().get(0));
  }

  @Test
  public void theLastAssignmentHoldsAgain() {
    List<Joined> pair = g.stablePair();
    Joined leader = pair.get(0);
    g.send(new CommitInTransaction(7, (short) 0, null, COMMIT));
    g.commit(leader.memberId(), leader.generation(), "u", 5);
    int again = g.send(g.join(leader.memberId(), null));
    g.send(g.join(pair.get(1).memberId(), null));
    reject(assignment(g.joined(again)));
    assertEquals("Stable", g.group().view().state());
    assertEquals(5, g.committed("u"));
  }

  @Test
  public void aGroupThatCouldNotBeDeletedStays() {
    g.leave(g.stableAlone().memberId());
    g.send(COMMIT);
    reject(new Delete());
    assertEquals(9, g.committed("t"));
    g.send(new Delete());
    reject(COMMIT);
  }

  private static Sync assignment(Joined leader) {
    return new Sync(
        leader.memberId(),
        null,
        leader.generation(),
        null,
        null,
        Map.of(leader.memberId(), new byte[] {9}));
  }

  private void reject(GroupRequest request) {
    g.sendRejected(request);
    List<String> restored = state();
    g.restart();
    assertEquals(state(), restored);
  }

  private List<String> state() {
    Described described = g.respond(g.send(new Describe()), Described.class);
    return List.of(
        described.error().toString(),
        g.group().view().toString(),
        described.protocolName(),
        described.members().stream()
            .map(m -> m.memberId() + Arrays.toString(m.memberAssignment()))
            .toList()
            .toString(),
        g.respond(g.send(new FetchOffsets(null, false, null, -1)), OffsetsFetched.class).toString(),
        g.group().openTransactions().toString(),
        String.valueOf(g.group().nextDeadlineMs()));
  }
}
