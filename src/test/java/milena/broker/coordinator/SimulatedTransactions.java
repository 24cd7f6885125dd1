package milena.broker.coordinator;

import static milena.broker.coordinator.RuntimeWorld.check;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import milena.broker.transaction.TransactionCoordinators;
import milena.common.ProducerIdAndEpoch;
import milena.metadata.ClusterImage;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.transaction.TransactionRecords;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionRequest.AfterMarkers;
import milena.transaction.message.TransactionRequest.Describe;
import milena.transaction.message.TransactionRequest.End;
import milena.transaction.message.TransactionRequest.Init;
import milena.transaction.message.TransactionRequest.MarkersWritten;
import milena.transaction.message.TransactionRequest.WithProducerId;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.Described;
import milena.transaction.message.TransactionResponse.Done;
import milena.transaction.message.TransactionResponse.Identity;
import milena.transaction.message.TransactionState;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.TopicPartition;

/** Two producers that take a transactional id from each other, and the sender of its markers. */
final class SimulatedTransactions {
  private static final String ID = "id";
  private static final int MARKER_WAIT_MS = 500;
  private static final short VERSION = 2;
  private static final Set<TopicPartition> PARTITIONS =
      Set.of(new TopicPartition("t", 0), new TopicPartition("t", 1));

  private final RuntimeWorld world;
  final SimulatedLeader<TransactionRequest, TransactionResponse, TransactionView> leader;

  /** What the log has committed. */
  private TransactionMetadata stored;

  private long markedMs = -1;

  SimulatedTransactions(RuntimeWorld world) {
    this.world = world;
    TransactionCoordinators kind =
        new TransactionCoordinators(
            new VirtualTime(world.happenings::nowMs), () -> ClusterImage.EMPTY, MARKER_WAIT_MS);
    leader = new SimulatedLeader<>(world, kind, this::committed, this::shown);
    init();
    init();
    world.happenings.every(500, this::read);
  }

  private void committed(RecordBatch batch, RecordCursor record) {
    TransactionMetadata next =
        TransactionRecords.read(record.key(), record.value()).orElseThrow().metadata();
    int raised = next.producer().producerEpoch() - (stored == null ? 0 : epoch());
    boolean wasOpen = stored != null && stored.state() == TransactionState.ONGOING;
    boolean follows =
        switch (next.state()) {
          case PREPARE_COMMIT, PREPARE_ABORT -> raised == 1 && wasOpen;
          case COMPLETE_COMMIT -> stored.state() == TransactionState.PREPARE_COMMIT;
          default -> raised <= 1 && !wasOpen;
        };
    check(follows, "NothingBuildsOnALostWrite", List.of(String.valueOf(stored), next));
    stored = next;
  }

  private int epoch() {
    return stored.producer().producerEpoch();
  }

  private void checkCommitted(TransactionMetadata seen, String invariant) {
    check(stored != null && stored.updatedMs() >= seen.updatedMs(), invariant, seen);
  }

  private void shown(TransactionView view) {
    TransactionMetadata metadata = view.metadata();
    checkCommitted(metadata, "MarkersFollowTheCommit");
    if (metadata.state().isPrepared() && metadata.updatedMs() > markedMs) {
      markedMs = metadata.updatedMs();
      mark(markedMs, new TopicPartition("t", 0));
      mark(markedMs, new TopicPartition("t", 1));
    }
  }

  /** Goes on until the transaction is complete, since a reload forgets the first marker. */
  private void mark(long preparedMs, TopicPartition partition) {
    if (stored.updatedMs() == preparedMs) {
      leader.ask(
          ID,
          new MarkersWritten(preparedMs, Set.of(partition)),
          response -> world.in(world.random.nextInt(300), () -> mark(preparedMs, partition)));
    }
  }

  private void read() {
    leader.ask(
        ID,
        new Describe(),
        response -> {
          if (response instanceof Described described) {
            checkCommitted(described.metadata(), "ReadsAreCommitted");
          }
        });
  }

  void describe(Consumer<Object> onResponse) {
    leader.ask(
        ID,
        new Describe(),
        response ->
            onResponse.accept(
                response instanceof Described found
                    ? List.of(found.metadata().producer(), found.metadata().state())
                    : response));
  }

  private void init() {
    if (world.hasClients()) {
      leader.ask(
          ID, new WithProducerId(new Init(ProducerIdAndEpoch.NONE, 60_000), 7), this::onIdentity);
    }
  }

  private void onIdentity(TransactionResponse response) {
    if (!(response instanceof Identity identity) || !world.hasClients()) {
      world.in(world.random.nextInt(5_000), this::init);
      return;
    }
    ProducerIdAndEpoch producer = identity.producer();
    check(stored != null && epoch() >= producer.producerEpoch(), "AckedIsDurable", producer);
    world.acknowledgements++;
    leader.ask(
        ID,
        new AfterMarkers(new AddPartitions(producer, PARTITIONS, VERSION)),
        MARKER_WAIT_MS + SimulatedLeader.WRITE_TIMEOUT_MS,
        added -> {
          if (added instanceof Done) {
            leader.ask(ID, new End(producer, true, VERSION), this::onIdentity);
          } else {
            onIdentity(added);
          }
        });
  }
}
