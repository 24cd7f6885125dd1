package milena.broker.reconciler;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import milena.broker.dispatch.DirectoryPools;
import milena.broker.logging.DecisionLog;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Delete;
import milena.broker.partition.PartitionReplica.Reconfigure;
import milena.broker.partition.PartitionReplica.Stop;
import milena.broker.partition.PartitionReplica.Stopped;
import milena.broker.partition.Recipient;
import milena.broker.partition.ReplicaDirectory;
import milena.broker.partition.ReplicaMove;
import milena.broker.partition.ReplicaUpkeep;
import milena.broker.reconciler.ReplicaReconciler.AllStopped;
import milena.broker.reconciler.ReplicaReconciler.Begin;
import milena.broker.reconciler.ReplicaReconciler.Command;
import milena.broker.reconciler.ReplicaReconciler.DirectoryFailed;
import milena.broker.reconciler.ReplicaReconciler.ImageChanged;
import milena.broker.reconciler.ReplicaReconciler.MoveEnded;
import milena.broker.reconciler.ReplicaReconciler.MoveReplica;
import milena.broker.reconciler.ReplicaReconciler.ReplicaEntered;
import milena.broker.reconciler.ReplicaReconciler.ReplicaStopped;
import milena.broker.reconciler.ReplicaReconciler.Setup;
import milena.broker.reconciler.ReplicaReconciler.StopAll;
import milena.broker.reconciler.ReplicaReconciler.UpkeepFinished;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.DeletedTopic;
import milena.metadata.DeletionPermit;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metadata.mirror.MirrorTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Handles the messages of a {@link ReplicaReconciler}. */
final class ReconcilerBehavior extends AbstractBehavior<Command> {

  /** A replica on this node and the last decision that it was sent. */
  private static final class Local {
    final TopicPartition name;
    ReplicaDirectory directory;
    PartitionImage image;
    boolean leaving;

    /** Whether it leaves without proof that the cluster has removed it, so that its files stay. */
    boolean isStray;

    /** Empty unless its files are to be erased. A topic in its grace period keeps them. */
    Optional<DeletionPermit> permit = Optional.empty();

    Local(TopicPartition name, ReplicaDirectory directory, PartitionImage image) {
      this.name = name;
      this.directory = directory;
      this.image = image;
    }
  }

  /** Well below the 10,000 messages that a shard region buffers while its shard starts. */
  private static final int OPENING_AT_ONCE = 1_000;

  private final Setup setup;
  private final Map<ReplicaDirectory, ActorRef<ReplicaUpkeep.Command>> upkeep = new HashMap<>();
  private final Recipient<Stopped> stoppedAdapter;
  private final DirectoryChoice placement;
  private final OpeningQueue openings = new OpeningQueue(OPENING_AT_ONCE, this::open);
  private final Map<TopicIdPartition, Local> locals = new HashMap<>();
  private final NameClaims names = new NameClaims();
  private final ReplicaMoves moves;
  private final TopicConfigs configs;
  private final ImageSource.Subscription subscription;
  private final Runnable entriesEnd;
  private ClusterImage image = ClusterImage.EMPTY;
  private long brokerEpoch = -1;

  /**
   * The replicas that this node had in an earlier run or before a deletion, and whose directories
   * are gone, until they open.
   */
  private final Set<TopicIdPartition> missing = new HashSet<>();

  private StopAll stopping;
  private int finishedDirectories;

  /** Directories with a replica that could not be closed cleanly. */
  private final Set<ReplicaDirectory> unclean = new HashSet<>();

  /** The first epoch of this broker that an image has shown; an earlier run's, if it had any. */
  private final AtomicLong firstEpoch = new AtomicLong(Long.MAX_VALUE);

  ReconcilerBehavior(ActorContext<Command> context, Setup setup) {
    super(context);
    this.setup = setup;
    this.placement = new DirectoryChoice(setup.directories(), setup.host());
    this.configs = new TopicConfigs(setup.configs(), setup.host().brokerId());
    this.moves = new ReplicaMoves(context);
    this.entriesEnd =
        setup
            .host()
            .registry()
            .onEnter(handle -> context.getSelf().tell(new ReplicaEntered(handle.id())));
    this.stoppedAdapter = context.messageAdapter(Stopped.class, ReplicaStopped::new)::tell;
    for (ReplicaDirectory directory : setup.directories()) {
      upkeep.put(
          directory,
          spawnOn(directory, ReplicaUpkeep.create(setup.host(), directory, setup.upkeep())));
    }
    ActorRef<Command> self = context.getSelf();
    this.subscription =
        setup
            .images()
            .subscribe(
                (old, now) -> {
                  BrokerImage broker = now.brokers().get(setup.host().brokerId());
                  if (broker != null) {
                    firstEpoch.accumulateAndGet(broker.epoch(), Math::min);
                  }
                  self.tell(ImageChanged.INSTANCE);
                });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(ImageChanged.class, changed -> onImage())
        .onMessage(ReplicaEntered.class, this::onReplicaEntered)
        .onMessage(ReplicaStopped.class, this::onReplicaStopped)
        .onMessage(Begin.class, this::onBegin)
        .onMessage(DirectoryFailed.class, this::onDirectoryFailed)
        .onMessage(MoveReplica.class, this::onMoveReplica)
        .onMessage(MoveEnded.class, this::onMoveEnded)
        .onMessage(StopAll.class, this::onStopAll)
        .onMessage(UpkeepFinished.class, this::onUpkeepFinished)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onBegin(Begin begin) {
    brokerEpoch = begin.brokerEpoch();
    return onImage();
  }

  private Behavior<Command> onImage() {
    ClusterImage now = setup.images().current();
    BrokerImage self = now.brokers().get(setup.host().brokerId());
    boolean isUpToDate = brokerEpoch >= 0 && self != null && self.epoch() >= brokerEpoch;
    if (now == image || stopping != null || !isUpToDate) {
      return this;
    }
    ClusterImage before = image;
    image = now;
    placement.onImage(now);
    ReplicaChanges changes = ReplicaChanges.between(before, now, setup.host().brokerId());
    List<ReplicaChanges.Ours> ours = changes.ours();
    if (before == ClusterImage.EMPTY) {
      PartitionsOnDisk onDisk = placement.onDisk();
      onDisk.sortOut(now);
      setup.directories().forEach(this::startUpkeep);
      if (firstEpoch.get() < brokerEpoch) {
        ours.stream()
            .filter(each -> !onDisk.has(each.id()) && !isNew(each.topic(), each.partition()))
            .forEach(each -> missing.add(each.id()));
      }
      // New replicas come last, when the others count for their directories.
      ours = ours.stream().sorted(Comparator.comparing(each -> !onDisk.has(each.id()))).toList();
    }
    for (ReplicaChanges.Ours each : ours) {
      Uuid topicId = each.id().topicId();
      if (before.topic(topicId) == null && DeletedTopic.keepsFiles(before, topicId)) {
        missing.add(each.id()); // undeleted, so it has lost its records unless its files turn up
      }
    }
    ours.forEach(each -> become(each.id(), each.topic(), each.partition()));
    changes.othersNow().forEach(id -> remove(before, id));
    changes.deleted().forEach(topic -> remove(before, topic));
    if (before.configs() != now.configs()) {
      reconfigure(before, now);
    }

    return this;
  }

  /** It deletes files by the image, so that must be up to date. */
  private void startUpkeep(ReplicaDirectory directory) {
    spawnOn(directory, DirectoryUpkeep.create(setup.host(), directory));
  }

  private <T> ActorRef<T> spawnOn(ReplicaDirectory directory, Behavior<T> blocking) {
    return getContext()
        .spawnAnonymous(blocking, DirectoryPools.of(getContext().getSystem(), directory.id()));
  }

  /** A partition that was created after this broker registered has had no election. */
  private boolean isNew(String topic, PartitionImage partition) {
    boolean isNewMirror =
        partition.partitionEpoch() == 0 && MirrorTopic.find(image, topic).isPresent();
    return (partition.leaderEpoch() == 0 || isNewMirror) && partition.elr().isEmpty();
  }

  private void become(TopicIdPartition id, String topicName, PartitionImage partition) {
    Local local = locals.get(id);
    if (local == null) {
      TopicPartition name = new TopicPartition(topicName, id.partition());
      if (!names.take(name, id)) {
        return; // the replica that has the name must stop first
      }
      Optional<ReplicaDirectory> directory =
          placement.of(id, name, partition, setup.cordoned().apply(image), this::isDegraded);
      if (directory.isEmpty()) {
        names.release(name, id);
        return; // no directory is online, so the node is about to stop
      }
      local = new Local(name, directory.get(), partition);
      if (local.directory.deleted().isClaimed(id)) {
        missing.remove(id);
      }
      local.directory.replicaAdded();
      locals.put(id, local);
      reportDirectory(id, local);
      openings.add(id);
    } else if (!local.leaving) {
      local.image = partition;
      reportDirectory(id, local);
      if (!openings.isWaiting(id)) {
        sendDecision(id, local);
      }
    }
  }

  private boolean isDegraded(ReplicaDirectory directory) {
    return Degradation.of(image, setup.host().brokerId())
        .getOrDefault(directory.id(), Degradation.NONE)
        .isInForce();
  }

  /** Starts a replica; called by the opening queue. */
  private void open(TopicIdPartition id) {
    Local local = locals.get(id);
    sendDecision(id, local);
    if (local.leaving) {
      sendRemoval(id, local); // the decision before tells it what to delete
    }
  }

  private void sendRemoval(TopicIdPartition id, Local local) {
    setup
        .tell()
        .accept(
            id,
            local.isStray
                ? new Stop(true, stoppedAdapter)
                : new Delete(local.permit, stoppedAdapter));
  }

  private void sendDecision(TopicIdPartition id, Local local) {
    String topic = local.name.topic();
    LogConfig config = configs.of(image, id.topicId(), topic);
    setup
        .tell()
        .accept(
            id, new BecomeReplica(topic, local.image, config, local.directory, missing.remove(id)));
  }

  private Behavior<Command> onReplicaEntered(ReplicaEntered entered) {
    openings.done(entered.id());
    Local local = locals.get(entered.id());
    PartitionHandle handle = setup.host().registry().find(entered.id());
    if (local == null || local.leaving || handle == null) {
      return this;
    }
    reportDirectory(entered.id(), local);
    if (!handle.isOffline()) {
      placement
          .onDisk()
          .moveUnderWay(entered.id(), local.name, local.directory)
          .filter(ReplicaDirectory::isOnline)
          .ifPresent(target -> move(handle, local, target));
    }
    return this;
  }

  private void remove(ClusterImage before, TopicImage topic) {
    for (int i = 0; i < topic.partitions().size(); i++) {
      remove(before, new TopicIdPartition(topic.id(), i));
    }
    configs.forget(topic.id());
  }

  private void remove(ClusterImage before, TopicIdPartition id) {
    Local local = locals.get(id);
    if (local != null && !local.leaving) {
      local.leaving = true;
      Optional<DeletionPermit> permit =
          DeletionPermit.ofRemovedReplica(before, image, id, setup.host().brokerId());
      local.isStray = permit.isEmpty();
      local.permit = DeletedTopic.keepsFiles(image, id.topicId()) ? Optional.empty() : permit;
      if (!local.isStray) {
        DecisionLog.DELETED_REPLICAS.log(
            "Removing the replica of {} in {}: {}.",
            local.name,
            local.directory,
            image.topic(id.topicId()) != null
                ? "it was reassigned"
                : local.permit.isPresent()
                    ? "its topic was deleted"
                    : "its topic was deleted, and its files stay for the grace period");
      }
      moves.cancel(id);
      if (!openings.isWaiting(id)) {
        sendRemoval(id, local);
      }
    }
  }

  private Behavior<Command> onReplicaStopped(ReplicaStopped message) {
    TopicIdPartition id = message.stopped().id();
    openings.done(id);
    Local local = locals.remove(id);
    if (local != null) {
      if (!message.stopped().safe()) {
        unclean.add(local.directory);
      }
      if (local.isStray && local.directory.isOnline()) {
        placement.onDisk().setAside(local.directory, local.name, PartitionsOnDisk.NOT_REMOVED);
      }
      local.directory.replicaRemoved();
      TopicIdPartition next = names.release(local.name, id);
      becomeIfOurs(next == null ? id : next, local.name.topic());
    }
    finishWhenAllStopped();
    return this;
  }

  /** Starts a replica that waited for its name, or was assigned again while it was stopping. */
  private void becomeIfOurs(TopicIdPartition id, String topicName) {
    PartitionImage partition = image.partition(id);
    if (stopping == null
        && partition != null
        && partition.replicas().contains(setup.host().brokerId())) {
      become(id, topicName, partition);
    }
  }

  private void reconfigure(ClusterImage before, ClusterImage now) {
    configs
        .changed(before, now)
        .forEach(
            (topic, config) -> {
              for (int i = 0; i < topic.partitions().size(); i++) {
                TopicIdPartition id = new TopicIdPartition(topic.id(), i);
                Local local = locals.get(id);
                if (local != null && !local.leaving && !openings.isWaiting(id)) {
                  setup.tell().accept(id, new Reconfigure(config));
                }
              }
            });
  }

  private Behavior<Command> onDirectoryFailed(DirectoryFailed failed) {
    ReplicaDirectory directory = failed.directory();
    moves.cancelAllTo(directory);
    for (Map.Entry<TopicIdPartition, Local> entry : locals.entrySet()) {
      if (entry.getValue().directory == directory && !openings.isWaiting(entry.getKey())) {
        setup.tell().accept(entry.getKey(), PartitionReplica.Tick.DIRECTORY_FAILED);
        reportDirectory(entry.getKey(), entry.getValue());
      }
    }
    if (setup.directories().stream().noneMatch(ReplicaDirectory::isOnline)) {
      setup.allDirectoriesFailed().run();
    }
    return this;
  }

  private Behavior<Command> onMoveReplica(MoveReplica move) {
    TopicIdPartition id = move.id();
    Local local = locals.get(id);
    PartitionHandle handle = setup.host().registry().find(id);
    if (!move.target().isOnline() || (handle != null && handle.isOffline())) {
      move.replyTo().tell(Errors.KAFKA_STORAGE_ERROR);
    } else if (local == null || local.leaving || handle == null) {
      placement.prefer(move.name(), move.target());
      move.replyTo().tell(Errors.REPLICA_NOT_AVAILABLE);
    } else {
      if (handle.directory() == move.target()) {
        moves.cancel(id);
      } else {
        move(handle, local, move.target());
      }
      move.replyTo().tell(Errors.NONE);
    }
    return this;
  }

  private void move(PartitionHandle handle, Local local, ReplicaDirectory target) {
    TopicIdPartition id = handle.id();
    ActorRef<Command> self = getContext().getSelf();
    moves.begin(
        new ReplicaMove.Plan(
            handle,
            target,
            configs.of(image, id.topicId(), local.name.topic()),
            setup.host(),
            setup.throttles().moves(),
            new AtomicBoolean(),
            moved -> self.tell(new MoveEnded(id, target, moved))));
  }

  private Behavior<Command> onMoveEnded(MoveEnded ended) {
    moves.ended(ended.id(), ended.target());
    Local local = locals.get(ended.id());
    if (ended.moved() && local != null) {
      local.directory.replicaRemoved();
      local.directory = ended.target();
      local.directory.replicaAdded();
      reportDirectory(ended.id(), local);
    }
    return this;
  }

  /** Reports the replica's directory to the controller if the image has another one. */
  private void reportDirectory(TopicIdPartition id, Local local) {
    PartitionHandle handle = setup.host().registry().find(id);
    boolean hasFailed = handle != null && handle.isOffline() && local.directory.isOnline();
    Uuid place = hasFailed ? PartitionImage.NOWHERE : local.directory.id();
    if (!place.equals(ReplicaDirectory.UNKNOWN)
        && !place.equals(local.image.directoryOf(setup.host().brokerId()))) {
      setup.found().accept(id, place);
    }
  }

  private Behavior<Command> onStopAll(StopAll stop) {
    stopping = stop;
    locals.keySet().removeIf(openings::isWaiting);
    openings.close();
    moves.suspendAll();
    for (Map.Entry<TopicIdPartition, Local> entry : locals.entrySet()) {
      if (!entry.getValue().leaving) {
        entry.getValue().leaving = true;
        setup.tell().accept(entry.getKey(), new Stop(stop.clean(), stoppedAdapter));
      }
    }
    finishWhenAllStopped();
    return this;
  }

  private void finishWhenAllStopped() {
    if (stopping != null && locals.isEmpty()) {
      ActorRef<AllStopped> replyTo = stopping.replyTo();
      ActorRef<ReplicaUpkeep.Finished> finished =
          getContext()
              .messageAdapter(ReplicaUpkeep.Finished.class, finish -> new UpkeepFinished(replyTo));
      upkeep.forEach(
          (directory, each) -> {
            boolean isClean = stopping.clean() && !unclean.contains(directory);
            each.tell(new ReplicaUpkeep.Finish(isClean, brokerEpoch, finished));
          });
    }
  }

  private Behavior<Command> onUpkeepFinished(UpkeepFinished finished) {
    if (++finishedDirectories < upkeep.size()) {
      return this;
    }
    finished.replyTo().tell(new AllStopped());
    return Behaviors.stopped();
  }

  private Behavior<Command> onPostStop() {
    subscription.cancel();
    entriesEnd.run();
    return this;
  }
}
