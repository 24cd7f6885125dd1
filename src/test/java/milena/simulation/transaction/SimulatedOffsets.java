package milena.simulation.transaction;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import milena.common.ProducerIdAndEpoch;
import milena.group.Group;
import milena.group.GroupConfigs;
import milena.group.GroupPlugins;
import milena.group.KnownTopics;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.OffsetPending;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.message.GroupEvent.TransactionEnded;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitInTransaction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.OffsetsFetched.FetchedOffset;
import milena.group.message.GroupTurn;
import milena.group.record.GroupRecords;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.simulation.Violation;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;

/** A partition of {@code __consumer_offsets} with one group, whose topics are the programs. */
final class SimulatedOffsets extends SimulatedPartition {
  private static final String GROUP = "g";

  private Group<Void> group;

  SimulatedOffsets(TransactionWorld world) {
    super(world, "offsets");
    restarted();
  }

  @Override
  void restarted() {
    group = new Group<>(GROUP, GroupConfigs.DEFAULTS, GroupPlugins.BUILT_IN);
  }

  void commit(
      SimulatedProgram program,
      ProducerIdAndEpoch producer,
      short transactionVersion,
      long offset,
      Consumer<Errors> reply) {
    OffsetToCommit committed =
        new OffsetToCommit(Uuid.ZERO_UUID, "" + program.number, 0, offset, -1, "");
    GroupTurn<Void> turn =
        decide(
            new CommitInTransaction(
                producer.producerId(),
                producer.producerEpoch(),
                null,
                new CommitOffsets("", null, -1, -1, List.of(committed), true)));
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE)
            .producer(producer.producerId(), producer.producerEpoch(), RecordBatch.NO_SEQUENCE)
            .transactional(true);
    for (GroupEvent event : turn.events()) {
      batch.append(0, GroupRecords.key(GROUP, event), GroupRecords.value(event));
    }
    append(program.transactionalId, transactionVersion, batch.build(), true, reply);
  }

  FetchedOffset fetch(int program) {
    OffsetQuery query = new OffsetQuery(Uuid.ZERO_UUID, "" + program, 0);
    GroupTurn<Void> turn = decide(new FetchOffsets(List.of(query), true, null, -1));
    return ((OffsetsFetched) turn.replies().get(0).response()).offsets().get(0);
  }

  /** The program's offset when all has settled. */
  long committed(int program) {
    FetchedOffset fetched = fetch(program);
    if (fetched.error() != Errors.NONE || !isStable()) {
      throw new Violation("TransactionsEnd", "one stays open in " + name);
    }
    return Math.max(0, fetched.offset());
  }

  private GroupTurn<Void> decide(GroupRequest request) {
    GroupTurn<Void> turn =
        new GroupTurn<>(
            world.happenings.nowMs(), world.happenings.nowMs(), new KnownTopics(), setting -> 0);
    group.decide(request, null, turn);
    return turn;
  }

  @Override
  void committed(RecordBatch batch, ControlRecord marker) {
    if (marker != null) {
      group.apply(new TransactionEnded(batch.producerId(), marker.committed()), batch.baseOffset());
      return;
    }
    try (RecordCursor records = new RecordCursor().start(batch)) {
      while (records.next()) {
        ByteBuffer value = records.value();
        OffsetStored stored =
            (OffsetStored) GroupRecords.read(records.key(), value).orElseThrow().event();
        world.trace("committed %s", stored);
        group.apply(
            world.bug == Bug.APPLY_OFFSETS_BEFORE_THE_MARKER
                ? stored
                : new OffsetPending(batch.producerId(), batch.producerEpoch(), stored),
            records.offset());
      }
    }
  }
}
