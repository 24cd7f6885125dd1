package milena.broker.fetcher;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import milena.broker.controller.Stalls;
import milena.broker.partition.FetcherCommand;
import milena.broker.partition.FetcherCommand.Follow;
import milena.broker.partition.FetcherCommand.Unfollow;
import milena.broker.partition.PartitionReplica;
import milena.broker.throttle.ReplicationThrottles;
import milena.common.TopicIdPartition;
import milena.common.config.BrokerConfig.Fetching;
import milena.metadata.BrokerImage;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ImageSource;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/**
 * Runs a node's {@link ReplicaFetcher}s, and assigns the followers to them. A fetcher's connection
 * uses one event loop on each side, so a node with many cores has several for each leading broker.
 * A fetcher waits for all its followers, so each log directory has its own fetchers, and so have
 * the followers that fsync.
 */
public final class ReplicaFetchers extends AbstractBehavior<FetcherCommand> {
  /** More fetchers send more and smaller requests, which costs CPU time under a light load. */
  private static final int CORES_PER_FETCHER = 8;

  /** Each fetcher takes one of its leader's fetch session slots. */
  private static final int FETCHERS_PER_LEADER_MAX = 4;

  /**
   * The fetchers' dependencies.
   *
   * @param brokerEpoch this broker's epoch; -1 while it has none
   * @param listener the name of the inter-broker listener
   * @param hasStore false if this node couldn't read tiered records, so that it must keep its own
   * @param skipsCopied whether an empty follower starts after the uploaded segments
   */
  public record Setup(
      int brokerId,
      LongSupplier brokerEpoch,
      ImageSource images,
      String listener,
      FetcherConnection.Dialer dialer,
      Fetching settings,
      int cores,
      int directories,
      Stalls stalls,
      ReplicationThrottles throttles,
      boolean hasStore,
      BooleanSupplier skipsCopied) {

    /** For each leader. */
    int fetchersPerDirectory() {
      return Math.max(
          1, Math.min(cores / CORES_PER_FETCHER, FETCHERS_PER_LEADER_MAX) / directories);
    }

    /** The fetchers of a leader share the limit, so more cores need no more memory. */
    int responseMaxBytes() {
      return settings.responseMaxBytes() / (directories * fetchersPerDirectory());
    }

    /**
     * The longest wait of a fetcher without news, which any record ends. It grows with the brokers,
     * so that a broker's idle fetches don't.
     */
    long idleWaitMs() {
      long waitMs = (long) settings.maxWaitMs() * images.current().brokers().size();
      long limitMs = settings.minBytes() > 1 ? 0 : settings.idleWaitMaxMs();
      return Math.max(settings.maxWaitMs(), Math.min(waitMs, limitMs));
    }

    Optional<Endpoint> endpointOf(int broker) {
      BrokerImage image = images.current().brokers().get(broker);
      return image == null
          ? Optional.empty()
          : Optional.ofNullable(image.listeners().get(listener));
    }
  }

  private record FetcherId(int leader, Uuid directory, boolean fsyncs, int index) {}

  private final Setup setup;
  private final Map<FetcherId, ActorRef<FetcherCommand>> fetchers = new HashMap<>();
  private final Map<TopicIdPartition, Follow> followed = new HashMap<>();

  private ReplicaFetchers(ActorContext<FetcherCommand> context, Setup setup) {
    super(context);
    this.setup = setup;
  }

  /** Create one per node. */
  public static Behavior<FetcherCommand> create(Setup setup) {
    return Behaviors.setup(context -> new ReplicaFetchers(context, setup));
  }

  @Override
  public Receive<FetcherCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(Follow.class, this::onFollow)
        .onMessage(Unfollow.class, this::onUnfollow)
        .onSignal(Terminated.class, this::onFetcherGone)
        .build();
  }

  private Behavior<FetcherCommand> onFollow(Follow follow) {
    Follow before = followed.put(follow.position().id(), follow);
    if (before != null && !fetcherOf(before).equals(fetcherOf(follow))) {
      drop(before);
    }
    fetchers.computeIfAbsent(fetcherOf(follow), this::start).tell(follow);
    return this;
  }

  private Behavior<FetcherCommand> onUnfollow(Unfollow unfollow) {
    Follow before = followed.remove(unfollow.id());
    if (before != null) {
      drop(before);
    }
    return this;
  }

  private void drop(Follow before) {
    ActorRef<FetcherCommand> fetcher = fetchers.get(fetcherOf(before));
    if (fetcher != null) {
      fetcher.tell(new Unfollow(before.position().id()));
    }
  }

  /** A broker leads every nth partition, so the plain partition number would spread them badly. */
  private FetcherId fetcherOf(Follow follow) {
    int hash = Utils.murmur2(Utils.utf8(follow.position().id().toString()));
    return new FetcherId(
        follow.leader(),
        follow.directory(),
        follow.fsyncs(),
        Math.floorMod(hash, setup.fetchersPerDirectory()));
  }

  private ActorRef<FetcherCommand> start(FetcherId id) {
    ActorRef<FetcherCommand> fetcher =
        getContext()
            .spawnAnonymous(
                ReplicaFetcher.create(id.leader(), setup), DispatcherSelector.sameAsParent());
    getContext().watch(fetcher);
    return fetcher;
  }

  /** A fetcher has failed: its followers report their positions again, which starts a new one. */
  private Behavior<FetcherCommand> onFetcherGone(Terminated gone) {
    fetchers.values().removeIf(fetcher -> fetcher.equals(gone.getRef()));
    List<Follow> orphans = new ArrayList<>(followed.values());
    orphans.removeIf(follow -> fetchers.containsKey(fetcherOf(follow)));
    for (Follow follow : orphans) {
      followed.remove(follow.position().id());
      follow.replica().tell(PartitionReplica.Tick.FOLLOW);
    }
    return this;
  }
}
