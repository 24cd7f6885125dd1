package milena.broker.coordinator;

import static milena.broker.coordinator.RuntimeWorld.check;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import milena.broker.group.GroupContext;
import milena.broker.group.GroupCoordinators;
import milena.broker.group.GroupCounters;
import milena.common.ProducerIdAndEpoch;
import milena.common.TopicIdPartition;
import milena.common.config.GroupsConfig;
import milena.common.config.GroupsConfig.ClassicConfig;
import milena.common.config.GroupsConfig.OffsetsConfig;
import milena.group.GroupConfigs;
import milena.group.GroupPlugins;
import milena.group.GroupView;
import milena.group.consumer.ConsumerRequest;
import milena.group.consumer.ConsumerResponse;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.MembershipStored;
import milena.group.message.GroupEvent.OffsetRemoved;
import milena.group.message.GroupEvent.OffsetStored;
import milena.group.message.GroupRequest;
import milena.group.message.GroupRequest.CommitInTransaction;
import milena.group.message.GroupRequest.CommitOffsets;
import milena.group.message.GroupRequest.CommitOffsets.OffsetToCommit;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupRequest.FetchOffsets.OffsetQuery;
import milena.group.message.GroupRequest.Join;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupRequest.Sync;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.HeartbeatAccepted;
import milena.group.message.GroupResponse.Joined;
import milena.group.message.GroupResponse.OffsetsCommitted;
import milena.group.message.GroupResponse.OffsetsFetched;
import milena.group.message.GroupResponse.OffsetsFetched.FetchedOffset;
import milena.group.message.GroupResponse.Rejected;
import milena.group.message.GroupResponse.Synced;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.ModernEvent.AssignedStored;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.record.GroupRecords;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.TopicCreated;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.testing.CombinedNode;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;

/**
 * Groups that share a partition, and their clients: consumers that commit all the time, classic
 * members, a producer that commits offsets in transactions, and a program whose offsets expire.
 * Each answer is compared with what the log has committed.
 */
final class SimulatedGroups {
  private static final String BUSY = "busy";
  private static final String CLASSIC = "classic";
  private static final String EXPIRING = "expiring";
  private static final int CONSUMERS = 4;
  private static final int CLASSIC_SESSION_MS = 6_000;
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 0);
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final ImageSource IMAGES = imageWithTopic();
  private static final EffectiveSettings SETTINGS =
      new EffectiveSettings(CombinedNode.config(), IMAGES);
  private static final GroupsConfig CONFIG =
      GroupConfigs.of(
          new ClassicConfig(0, 1_000, 100_000, 100, 300_000),
          new OffsetsConfig(100, 3_600_000, 500));

  private final RuntimeWorld world;
  final SimulatedLeader<GroupRequest, GroupResponse, GroupView> leader;

  // What the log has committed.
  private final Map<String, CommittedOffset> offsets = new HashMap<>();
  private final Map<String, CurrentAssignment<TopicIdPartition>> assignments = new HashMap<>();
  private final Map<String, Integer> generations = new HashMap<>();

  /** As in Kafka, a new group has epoch 1 before its first record. */
  private int groupEpoch = 1;

  private final Set<String> stableClassicMembers = new TreeSet<>();
  private long lastTransaction = -1;
  private int names;

  SimulatedGroups(RuntimeWorld world) {
    this.world = world;
    Time clock = new VirtualTime(world.happenings::nowMs);
    GroupContext context =
        new GroupContext(
            clock, IMAGES, SETTINGS, new GroupCounters(), GroupPlugins.BUILT_IN, nowMs -> true);
    leader =
        new SimulatedLeader<>(
            world, new GroupCoordinators(CONFIG, context), this::committed, view -> {});
    for (int i = 0; i < CONSUMERS; i++) {
      new SimulatedConsumer(i).start();
    }
    join(CLASSIC, "a", "");
    join(CLASSIC, "b", "");
    join(FaultyKind.FAILING, "c", "");
    commitInTransaction(0);
    world.happenings.every(2_000, this::commitWhatExpires);
  }

  private static ImageSource imageWithTopic() {
    PartitionImage partition =
        new PartitionImage(List.of(1), List.of(Uuid.ZERO_UUID), List.of(1), List.of(), 1, 0, 0);
    ClusterImage image =
        ClusterImage.EMPTY.apply(new TopicCreated(TOPIC, "t", Collections.nCopies(6, partition)));
    return new ImageSource() {
      @Override
      public ClusterImage current() {
        return image;
      }

      @Override
      public Subscription subscribe(Listener listener) {
        return () -> {};
      }
    };
  }

  // The log ---------------------------------------------------------------------------------

  private void committed(RecordBatch batch, RecordCursor record) {
    GroupRecords.Read read =
        GroupRecords.read(record.key(), record.hasValue() ? record.value() : null).orElseThrow();
    GroupEvent event = read.event();
    if (event instanceof OffsetStored stored) {
      offsets.put(read.groupId() + stored.partition(), stored.offset());
    } else if (event instanceof OffsetRemoved removed) {
      CommittedOffset last = offsets.get(read.groupId() + removed.partition());
      long expiryMs = last.expireTimestampMs();
      check(expiryMs >= 0 && expiryMs <= batch.maxTimestamp(), "AckedIsDurable", last);
    } else if (event instanceof MembershipStored stored) {
      generations.merge(read.groupId(), stored.metadata().generation(), Math::max);
    } else if (event instanceof EpochStored stored && !event.isRemoval()) {
      check(stored.value().epoch() == ++groupEpoch, "NothingBuildsOnALostWrite", stored);
    } else if (event instanceof EpochStored) {
      groupEpoch = 1;
    } else if (event instanceof AssignedStored<?> stored) {
      assigned(stored);
    }
  }

  private void assigned(AssignedStored<?> event) {
    @SuppressWarnings("unchecked") // only consumer groups are here
    AssignedStored<TopicIdPartition> stored = (AssignedStored<TopicIdPartition>) event;
    assignments.remove(stored.memberId());
    if (stored.value() != null) {
      for (CurrentAssignment<TopicIdPartition> other : assignments.values()) {
        check(stored.value().held().stream().noneMatch(other::holds), "OneOwner", stored);
      }
      assignments.put(stored.memberId(), stored.value());
    }
  }

  private long stored(String group, int partition) {
    CommittedOffset offset = offsets.get(group + partition);
    return offset == null ? -1 : offset.offset();
  }

  /** After the faults, the living members have all partitions, and the dead one is gone. */
  void checkSettled() {
    check(assignments.size() == CONSUMERS - 1, "DeadMembersLeave", assignments.keySet());
    Set<TopicIdPartition> read =
        assignments.values().stream()
            .flatMap(assignment -> assignment.assigned().keySet().stream())
            .collect(Collectors.toSet());
    check(read.size() == 6, "GroupsSettle", assignments);
    check(stableClassicMembers.containsAll(Set.of("a", "b")), "GroupsSettle", stableClassicMembers);
    check(leader.mayBlock() || leader.actors() <= 3, "OnlyMembersNeedActors", leader.actors());
  }

  void describe(Consumer<Object> onResponse) {
    leader.ask(BUSY, new Describe(GroupType.CONSUMER), onResponse::accept);
  }

  // Clients ---------------------------------------------------------------------------------

  private static CommitOffsets commit(
      String memberId, int epoch, long retentionMs, int partition, long offset) {
    OffsetToCommit one = new OffsetToCommit(TOPIC, "t", partition, offset, -1, "");
    return new CommitOffsets(memberId, null, epoch, retentionMs, List.of(one), true);
  }

  private static boolean isAcknowledged(GroupResponse response) {
    return response instanceof OffsetsCommitted committed && committed.error() == Errors.NONE;
  }

  private void fetch(int partition, Consumer<FetchedOffset> onOffset, Runnable onRejection) {
    leader.ask(
        BUSY,
        new FetchOffsets(List.of(new OffsetQuery(TOPIC, "t", partition)), true, null, -1),
        response -> {
          if (response instanceof OffsetsFetched fetched) {
            onOffset.accept(fetched.offsets().get(0));
          } else {
            onRejection.run();
          }
        });
  }

  /** Commits its own partition without waiting for answers. The first one dies with the faults. */
  private final class SimulatedConsumer {
    private final int number;
    private String id;
    private int epoch;
    private Set<TopicIdPartition> owned = Set.of();
    private long position;
    private long acknowledged = -1;

    SimulatedConsumer(int number) {
      this.number = number;
      this.id = "consumer-" + number;
    }

    void start() {
      beat();
      world.happenings.every(300, this::commitPosition);
      world.happenings.every(2_000, this::read);
    }

    private boolean isAlive() {
      return world.hasClients() && (number > 0 || world.hasFaults());
    }

    private void beat() {
      if (!isAlive()) {
        return;
      }
      int said = epoch > 0 && world.isFaulty(10) ? ConsumerRequest.Heartbeat.LEAVES : epoch;
      leader.ask(
          BUSY,
          new ConsumerRequest.Heartbeat(
              id, said, null, null, "c", "h", 60_000, List.of("t"), null, null, owned),
          this::onBeat);
    }

    private void onBeat(GroupResponse response) {
      if (response instanceof ConsumerResponse.Heartbeat beat && beat.epoch() > 0) {
        CurrentAssignment<TopicIdPartition> stored = assignments.get(id);
        check(stored != null && stored.epoch() >= beat.epoch(), "AnswersAreCommitted", beat);
        epoch = beat.epoch();
        owned = beat.assignment();
      } else if (!(response instanceof Rejected rejected && isRetriable(rejected))) {
        epoch = 0;
        owned = Set.of();
      }
      world.in(world.random.nextInt(1_000), this::beat);
    }

    private void commitPosition() {
      if (!isAlive() || epoch == 0) {
        return;
      }
      long offset = ++position;
      leader.ask(
          BUSY,
          commit(id, epoch, -1, number, offset),
          response -> {
            if (isAcknowledged(response)) {
              check(stored(BUSY, number) >= offset, "AckedIsDurable", offset);
              acknowledged = Math.max(acknowledged, offset);
              world.acknowledgements++;
            }
          });
    }

    private void read() {
      long least = acknowledged;
      fetch(
          number,
          found -> {
            check(found.offset() >= least, "AckedIsDurable", found);
            check(found.offset() <= stored(BUSY, number), "ReadsAreCommitted", found);
          },
          () -> {});
    }
  }

  private static boolean isRetriable(Rejected rejected) {
    return !Set.of(Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_MEMBER_EPOCH, Errors.GROUP_ID_NOT_FOUND)
        .contains(rejected.error());
  }

  private void join(String group, String name, String memberId) {
    stableClassicMembers.remove(name);
    Join join =
        new Join(
            memberId,
            null,
            name,
            "h",
            CLASSIC_SESSION_MS,
            CLASSIC_SESSION_MS,
            "consumer",
            List.of(new Protocol("range", new byte[0])),
            "" + names++,
            false,
            true,
            null);
    leader.ask(
        group,
        join,
        2 * CLASSIC_SESSION_MS + SimulatedLeader.WRITE_TIMEOUT_MS,
        response -> {
          if (response instanceof Joined joined && joined.error() == Errors.NONE) {
            world.in(world.random.nextInt(500), () -> sync(group, name, joined));
          } else {
            world.in(200, () -> join(group, name, response instanceof Joined ? "" : memberId));
          }
        });
  }

  private void sync(String group, String name, Joined as) {
    leader.ask(
        group,
        new Sync(as.memberId(), null, as.generation(), null, null, Map.of()),
        2 * CLASSIC_SESSION_MS + SimulatedLeader.WRITE_TIMEOUT_MS,
        response -> {
          if (response instanceof Synced synced && synced.error() == Errors.NONE) {
            check(generations.getOrDefault(group, 0) >= as.generation(), "AnswersAreCommitted", as);
            stableClassicMembers.add(name);
            beat(group, name, as);
          } else {
            world.in(200, () -> join(group, name, as.memberId()));
          }
        });
  }

  private void beat(String group, String name, Joined as) {
    leader.ask(
        group,
        new GroupRequest.Heartbeat(as.memberId(), null, as.generation()),
        response -> {
          boolean stays = response.equals(new HeartbeatAccepted(Errors.NONE));
          if (stays && !world.isFaulty(10)) {
            world.in(1_000, () -> beat(group, name, as));
          } else {
            world.in(200, () -> join(group, name, as.memberId()));
          }
        });
  }

  private void commitInTransaction(long offset) {
    leader.ask(
        BUSY,
        new CommitInTransaction(
            PRODUCER.producerId(), PRODUCER.producerEpoch(), null, commit("", -1, -1, 5, offset)),
        response -> end(offset, isAcknowledged(response) && world.random.nextBoolean()));
  }

  private void end(long offset, boolean commits) {
    leader.writeMarker(
        commits,
        PRODUCER,
        error -> {
          if (error != Errors.NONE) {
            world.in(100, () -> end(offset, commits));
            return;
          }
          lastTransaction = commits ? offset : lastTransaction;
          Runnable next = () -> world.in(100, () -> commitInTransaction(offset + 1));
          fetch(
              5,
              found -> {
                boolean isRight = found.error() == Errors.NONE && found.offset() == lastTransaction;
                check(isRight, "AllOrNothing", found);
                next.run();
              },
              next);
        });
  }

  private void commitWhatExpires() {
    leader.ask(EXPIRING, commit("", -1, 1_500, 0, world.happenings.nowMs()), response -> {});
  }
}
