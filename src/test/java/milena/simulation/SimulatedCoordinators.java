package milena.simulation;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import milena.broker.coordinator.SimulatedCoordinatorHost;
import milena.broker.coordinator.VirtualTime;
import milena.broker.group.GroupContext;
import milena.broker.group.GroupCoordinators;
import milena.broker.group.GroupCounters;
import milena.broker.transaction.TransactionCoordinators;
import milena.common.ProducerIdAndEpoch;
import milena.group.GroupConfigs;
import milena.group.GroupPlugins;
import milena.group.message.GroupRequest.CommitInTransaction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.VerificationGuard;
import milena.transaction.message.TransactionMetadata;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.AbortTimedOut;
import milena.transaction.message.TransactionRequest.AddPartitions;
import milena.transaction.message.TransactionRequest.AfterMarkers;
import milena.transaction.message.TransactionRequest.Expire;
import milena.transaction.message.TransactionRequest.MarkersWritten;
import milena.transaction.message.TransactionRequest.WithProducerId;
import milena.transaction.message.TransactionResponse;
import milena.transaction.message.TransactionResponse.NeedsProducerId;
import milena.transaction.message.TransactionState;
import milena.transaction.message.TransactionView;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs the production group and transaction coordinators of one run of a broker, on its replicas of
 * the internal topics. It models the request handlers, the timeouts and the sender of markers.
 */
final class SimulatedCoordinators {
  static final short VERSION = TransactionRequest.EPOCH_PER_TRANSACTION;
  private static final int MARKER_WAIT_MS = 200;
  private static final int ID_EXPIRATION_MS = 2_000;

  private record Marker(String transactionalId, long preparedMs, TopicPartition partition) {}

  final GroupCoordinators groups;
  private final TransactionCoordinators transactions;
  private final ReplicationWorld world;
  private final SimulatedBroker broker;
  private final SimulatedClients clients;
  private final Set<Marker> underWay = new HashSet<>();

  SimulatedCoordinators(ReplicationWorld world, SimulatedBroker broker, SimulatedClients clients) {
    this.world = world;
    this.broker = broker;
    this.clients = clients;
    BrokerProcess process = broker.process();
    VirtualTime time = new VirtualTime(broker::nowMs);
    this.transactions = new TransactionCoordinators(time, process::current, MARKER_WAIT_MS);
    this.groups =
        new GroupCoordinators(
            GroupConfigs.DEFAULTS,
            new GroupContext(
                time,
                process,
                BrokerProcess.SETTINGS,
                new GroupCounters(),
                GroupPlugins.BUILT_IN,
                nowMs -> true));
    BiConsumer<Long, Runnable> scheduler =
        (ms, task) ->
            world.happenings.in(
                ms,
                () -> {
                  if (broker.process() == process) {
                    task.run();
                  }
                });
    for (var kind : List.of(transactions, groups)) {
      broker.repeat(
          40, new SimulatedCoordinatorHost<>(kind, process.host, process, scheduler)::follow);
    }
    broker.repeat(40, () -> views().forEach(this::sendMarkers));
    broker.repeat(500, () -> views().forEach(this::expire));
  }

  private List<TransactionView> views() {
    return List.copyOf(Objects.requireNonNullElse(transactions.list(0), List.of()));
  }

  void ask(String id, TransactionRequest request, Consumer<TransactionResponse> reply) {
    transactions
        .ask(id, request)
        .thenAccept(
            response -> {
              if (response instanceof NeedsProducerId) {
                ask(id, new WithProducerId(request, world.newProducerId()), reply);
              } else {
                reply.accept(response);
              }
            });
  }

  private void expire(TransactionView view) {
    ask(view.id(), new AbortTimedOut(), done -> {});
    ask(view.id(), new Expire(ID_EXPIRATION_MS), done -> {});
  }

  void produce(String id, int partition, ByteBuffer batch, Consumer<Errors> reply) {
    RecordBatch header = RecordBatch.at(batch, 0);
    addToTransaction(
        id,
        new ProducerIdAndEpoch(header.producerId(), header.producerEpoch()),
        partition,
        header.baseSequence(),
        reply,
        guard ->
            clients.append(
                broker.replica(partition), batch, new AppendOrigin.Client(guard), reply));
  }

  void commitOffsets(
      String id,
      ProducerIdAndEpoch producer,
      String group,
      CommitOffsets commit,
      Consumer<Errors> reply) {
    addToTransaction(
        id,
        producer,
        ReplicationWorld.OFFSETS,
        RecordBatch.NO_SEQUENCE,
        reply,
        guard ->
            groups
                .ask(
                    group,
                    new CommitInTransaction(
                        producer.producerId(), producer.producerEpoch(), guard, commit))
                .thenAccept(response -> reply.accept(OffsetCommitter.errorOf(response))));
  }

  /** Before a transaction's first write to a partition, its leader asks the coordinator. */
  private void addToTransaction(
      String id,
      ProducerIdAndEpoch producer,
      int partition,
      int sequence,
      Consumer<Errors> onError,
      Consumer<VerificationGuard> write) {
    ReplicaDriver leader = broker.replica(partition);
    if (!leader.leads()) {
      onError.accept(Errors.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    VerificationGuard guard =
        leader.log().guard(producer.producerId(), producer.producerEpoch(), sequence, true);
    if (guard == null) {
      write.accept(null);
      return;
    }
    TransactionRequest add =
        new AfterMarkers(
            new AddPartitions(
                producer, Set.of(ReplicationWorld.topicPartition(partition)), VERSION));
    call(
        ReplicationWorld.TRANSACTIONS,
        (there, reply) -> there.ask(id, add, response -> reply.accept(response.error())),
        error -> {
          if (error == Errors.NONE) {
            write.accept(guard);
          } else {
            onError.accept(error);
          }
        });
  }

  /** Asks the leader of a partition over the brokers' network. */
  private void call(
      int partition,
      BiConsumer<SimulatedCoordinators, Consumer<Errors>> request,
      Consumer<Errors> then) {
    long life = broker.life();
    clients.<Errors>call(
        broker.image(),
        partition,
        (leader, reply) ->
            world.network.send(
                broker.id,
                leader.id,
                leader.alive(() -> request.accept(clients.coordinatorsOn(leader), reply))),
        error -> {
          if (broker.life() == life) {
            then.accept(error == null ? Errors.REQUEST_TIMED_OUT : error);
          }
        });
  }

  private void sendMarkers(TransactionView view) {
    TransactionMetadata ended = view.metadata();
    if (!ended.state().isPrepared()) {
      return;
    }
    if (ended.partitions().isEmpty()) {
      ask(view.id(), new MarkersWritten(ended.updatedMs(), Set.of()), done -> {});
    }
    ended.partitions().stream()
        .sorted(Comparator.comparing(TopicPartition::toString))
        .map(partition -> new Marker(view.id(), ended.updatedMs(), partition))
        .filter(underWay::add)
        .forEach(marker -> send(marker, view));
  }

  private void send(Marker marker, TransactionView view) {
    TopicPartition name = marker.partition();
    int partition = name.topic().equals("t") ? name.partition() : ReplicationWorld.OFFSETS;
    call(
        partition,
        (there, reply) -> there.writeMarker(partition, view, reply),
        error -> {
          if (error == Errors.NONE || error == Errors.INVALID_PRODUCER_EPOCH) {
            ask(
                view.id(),
                new MarkersWritten(marker.preparedMs(), Set.of(name)),
                done -> underWay.remove(marker));
          } else {
            underWay.remove(marker);
          }
        });
  }

  private void writeMarker(int partition, TransactionView view, Consumer<Errors> reply) {
    TransactionMetadata ended = view.metadata();
    ProducerIdAndEpoch producer = ended.producer();
    ControlRecord marker =
        new ControlRecord(
            ended.state() == TransactionState.PREPARE_COMMIT, view.coordinatorEpoch());
    if (partition == ReplicationWorld.OFFSETS) {
      groups.writeMarker(0, marker, producer, ended.transactionVersion()).thenAccept(reply);
    } else {
      clients.append(
          broker.replica(partition),
          marker.toBatch(producer.producerId(), producer.producerEpoch(), broker.nowMs()),
          new AppendOrigin.Marker(ended.transactionVersion()),
          reply);
    }
  }
}
