package milena.simulation;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.MetadataHistory;
import milena.metadata.Rollback;
import milena.metadata.decision.ProducerIds;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.RollbackDecisions;
import milena.node.storage.HistoryMark;
import milena.replication.SettingsLease;

/**
 * Connects a broker to the production checks of its metadata, in a world with {@link
 * MetadataRollbacks}.
 */
final class BrokerHistory {
  /** Long after the faults. While the metadata keep changing, some broker always lags behind. */
  private static final long ALLOCATIONS_UNTIL_MS = 15_000;

  private final SimulatedBroker broker;
  private final ReplicationWorld world;
  private final List<Path> directories;

  /** What the present process has found on the disk; null for nothing. */
  private MetadataHistory stored;

  /** The last applied image, unless a restart has shown that the disk lost its record. */
  private ClusterImage known = ClusterImage.EMPTY;

  BrokerHistory(SimulatedBroker broker, ReplicationWorld world) {
    this.broker = broker;
    this.world = world;
    this.directories = List.of(broker.disk.getPath(SimulatedBroker.LOG_DIRECTORY));
  }

  void onStart() {
    stored = HistoryMark.read(directories).orElse(null);
    if (!MetadataHistory.endOf(known).equals(stored)) {
      known = ClusterImage.EMPTY;
    }
    SettingsLease lease = new SettingsLease();
    broker.process().host.settings().confirmBy(lease);
    broker.repeat(150, () -> renew(lease));
    // With the shortest interval, a request often overtakes the heartbeat that reveals a rollback.
    broker.repeat(
        List.of(50, 800, 20_000).get(world.random().nextInt(3)), this::allocateProducerIds);
  }

  /** Makes a request depend on the node's announcement. */
  Consumer<SimulatedController> announced(Consumer<SimulatedController> request) {
    MemberNode run = new MemberNode(broker.id, "", 0, broker.life(), true);
    MetadataHistory applied = applied();
    MetadataHistory earlier =
        world.bug == Bug.FORGET_THE_HISTORY_ON_RESTART || applied == null ? null : stored;
    return checked(
        image ->
            RollbackDecisions.checkNode(image, run, applied, earlier, world.rollbacks.wallMs()),
        request);
  }

  private MetadataHistory applied() {
    return world.bug == Bug.COMPARE_ONLY_EVENT_NUMBERS
        ? null
        : MetadataHistory.endOf(broker.image());
  }

  private void send(MetadataHistory applied, Consumer<SimulatedController> request) {
    if (broker.image() != ClusterImage.EMPTY) {
      broker.toController(
          checked(
              image ->
                  RollbackDecisions.checkBroker(
                      image, broker.id, applied, world.rollbacks.wallMs()),
              request));
    }
  }

  private Consumer<SimulatedController> checked(
      Function<ClusterImage, Optional<Proposal<Outcome>>> check,
      Consumer<SimulatedController> request) {
    ClusterImage knownThen = known;
    Runnable restart = broker.alive(this::restart);
    Consumer<Outcome> onRejected =
        outcome -> {
          if (outcome.toError() == RollbackDecisions.FORKED) {
            restart.run();
          }
        };
    return there ->
        there.whenIdle(
            () -> {
              Optional<Proposal<Outcome>> rejection = check.apply(there.image());
              if (rejection.isPresent()) {
                there.carryOut(rejection::get, broker.id, onRejected);
              } else {
                world.rollbacks.onServed(knownThen);
                request.accept(there);
              }
            });
  }

  private void renew(SettingsLease lease) {
    long sentMs = broker.nowMs();
    Consumer<Long> onReply =
        sequence -> {
          lease.verifyClock(sentMs, 0);
          lease.onHeartbeat(
              sentMs, sequence, broker.image().lastSequence(), MetadataRollbacks.LEASE_MS);
        };
    send(
        applied(),
        there ->
            there.carryOut(() -> Proposal.reply(there.image().lastSequence()), broker.id, onReply));
  }

  private void allocateProducerIds() {
    long epoch = broker.brokerEpoch();
    if (!broker.image().topics().isEmpty() && world.nowMs() < ALLOCATIONS_UNTIL_MS) {
      send(
          world.bug == Bug.ALLOCATE_IDS_UNCHECKED ? null : applied(),
          there ->
              there.carryOut(
                  () -> ProducerIds.allocate(there.image(), broker.id, epoch),
                  broker.id,
                  block -> {}));
    }
  }

  /** Records a newer image if the feed would deliver it, and returns whether to apply it. */
  boolean takes(ClusterImage next) {
    if (!next.brokers()
            .get(broker.id)
            .incarnation()
            .equals(broker.process().directories.incarnation())
        || applied() != null && MetadataHistory.of(next).divergesFrom(applied())) {
      return false;
    }
    if (world.rollbacks.isInPresentHistory(next)) {
      world.rollbacks.onServed(known);
    }
    HistoryMark.write(directories, next);
    known = next;
    if (broker.brokerEpoch() < Rollback.sequenceOffset(next)) {
      restart(); // the declaration has removed this run from the cluster
      return false;
    }
    return true;
  }

  private void restart() {
    broker.shutDown();
    broker.startIn(1 + world.random().nextInt(100));
  }
}
