package milena.broker.coordinator;

import static milena.broker.coordinator.CoordinatorWorld.await;
import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.group.GroupView;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.Rejected;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;

/** The group coordinator deletes the committed offsets of deleted topics, and no others. */
public class DeletedTopicOffsetsTest extends GroupCoordinatorFixture {
  @Test
  public void aNewTopicOfTheSameNameKeepsItsOffsets() {
    world.lead(1, 1);
    Uuid old = world.topicId("t");
    List<OffsetToCommit> two =
        List.of(
            new OffsetToCommit(old, "t", 0, 1, -1, ""), new OffsetToCommit(old, "t", 1, 1, -1, ""));
    world.ask("g", new CommitOffsets("", null, -1, -1, two, true), OffsetsCommitted.class);
    world.rejection = Errors.NOT_ENOUGH_REPLICAS;
    int before = world.appends.size();
    world.deleteTopic("t");
    await(() -> world.appends.size() > before);
    Uuid again = world.makeTopic("t");
    world.rejection = Errors.NONE;

    assertEquals(COMMITTED, world.ask("g", commitOf(again, "t", 2)));

    await(() -> storedOffsets() < 2);
    assertEquals(2, fetch("g", "t"));
  }

  @Test
  public void offsetsOfATopicThatWasMadeAgainUnderAnotherLeaderAreDeleted() {
    world.lead(1, 1);
    world.ask("g", commitOf(world.topicId("t"), "t", 1), OffsetsCommitted.class);
    world.follow(2);
    world.deleteTopic("t");
    world.makeTopic("t");

    world.lead(1, 3);

    assertEquals(-1, fetch("g", "t"));
    await(() -> storedOffsets() == 0);
  }

  @Test
  public void offsetsAreDeletedWithTheirTopic() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    assertEquals(Errors.NONE, commit("g", "u", 1));
    world.deleteTopic("t");
    await(() -> fetch("g", "t") == -1);
    assertEquals(1, fetch("g", "u"));
  }

  @Test
  public void offsetsAreDeletedWithATopicDeletedDuringLoading() {
    leadsAgainOverOffsetsOf("t", "u");
    long end = world.file(0).view().log().logEndOffset();
    world.file(0).publish(0, 0);
    world.lead(1, 3);
    await(
        () ->
            world
                .ask("g", commitOf("u", 2))
                .equals(new Rejected(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
    world.deleteTopic("t");
    world.makeTopic("t"); // another one, in which the group has read nothing
    world.file(0).publish(end, end);
    await(() -> fetch("g", "t") == -1);
    assertEquals(1, fetch("g", "u"));
  }

  @Test
  public void offsetsAreDeletedWithATopicDeletedUnderAnotherLeader() {
    leadsAgainOverOffsetsOf("t", "u");
    world.deleteTopic("t"); // and the other one dies before it has written that down
    world.lead(1, 3);
    await(() -> fetch("g", "t") == -1);
    assertEquals(1, fetch("g", "u"));
  }

  @Test
  public void loadingDuringARollbackKeepsTheOffsetsOfATopicThatMayHaveBeenUndeleted() {
    leadsAgainOverOffsetsOf("t", "u");
    world.deleteTopic("t");
    world.declareRollback();
    world.lead(1, 3);
    await(() -> world.ask("g", new FetchOffsets(null, false, null, -1)) instanceof OffsetsFetched);

    world.deleteTopic("u");

    await(() -> fetch("g", "u") == -1);
    assertEquals(1, fetch("g", "t"));
  }

  @Test
  public void offsetsAreDeletedWithTheirTopicAfterAFailedWrite() {
    world.lead(1, 1);
    assertEquals(Errors.NONE, commit("g", "t", 1));
    assertEquals(Errors.NONE, commit("g", "u", 1));
    int before = world.appends.size();
    world.rejection = Errors.NOT_ENOUGH_REPLICAS;
    world.deleteTopic("t");
    await(() -> world.appends.size() > before);
    world.rejection = Errors.NONE;
    await(() -> fetch("g", "t") == -1);
    assertEquals(1, fetch("g", "u"));
  }

  private int storedOffsets() {
    return world.groups().list().stream().mapToInt(GroupView::offsets).sum();
  }

  private void leadsAgainOverOffsetsOf(String... topics) {
    world.lead(1, 1);
    for (String topic : topics) {
      assertEquals(Errors.NONE, commit("g", topic, 1));
    }
    world.follow(2);
  }
}
