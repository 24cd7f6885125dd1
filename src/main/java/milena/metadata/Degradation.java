package milena.metadata;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import milena.common.Amounts;
import org.apache.kafka.common.Uuid;

/**
 * Says why a running broker, or one of its log directories, is kept out of the write path. Its
 * replicas keep fetching, but they lead and stay in the ISR only where no others can.
 *
 * <pre>
 *              evidence              a time without evidence, doubled by each relapse
 *   HEALTHY ------------> DEGRADED --------------------------------------------------> PROBATION
 *      ^                     ^                      evidence                            |    |
 *      |                     +----------------------------------------------------------+    |
 *      +------------------------------ twice that time --------------------------------------+
 * </pre>
 *
 * @param sinceMs when it entered this stage, by the controller's system clock
 * @param relapses how often it was degraded again soon after its recovery
 * @param peers the brokers with which it had trouble
 */
public record Degradation(
    Stage stage, Cause cause, long sinceMs, int relapses, List<Integer> peers) {
  /** Stands for the whole broker in place of a directory's id. */
  public static final Uuid WHOLE_BROKER = Uuid.ZERO_UUID;

  /** The same for a demotion, which neither hides the broker's faults nor ends with them. */
  public static final Uuid DEMOTION = new Uuid(0, 99);

  public static final Degradation NONE =
      new Degradation(Stage.HEALTHY, Cause.OPERATOR, 0, 0, List.of());

  private static final long PROBATION_MS = 20_000;
  private static final int DOUBLINGS_MAX = 4;

  /** From the best leader to the worst. The names are a stored format. */
  public enum Stage {
    HEALTHY,
    /** It is in the ISR again, but leadership doesn't return to it yet. */
    PROBATION,
    /** As {@link #DEGRADED}, until the operator promotes it. */
    DEMOTED,
    DEGRADED
  }

  /** The names are a stored format, and part of heartbeats. */
  public enum Cause {
    DISK_FULL,
    DISK_SLOW,
    PAUSES,
    /** Fetches between it and other brokers stall. */
    NETWORK,
    /** It is fenced repeatedly, or its metadata doesn't advance. */
    CONTROLLER,
    OPERATOR;

    /** Says what was observed, and what to do. */
    public String advice(int broker, List<Integer> peers) {
      return switch (this) {
        case DISK_FULL -> "Its disk was full: free some space.";
        case DISK_SLOW -> "Its writes stalled: check the disk.";
        case PAUSES ->
            "Its process was paused repeatedly: check its garbage collection, and the load of its machine.";
        case NETWORK ->
            "Replication between it and other brokers (%s) stalled: check the network, and whether it is short of CPU time."
                .formatted(Amounts.firstOf(peers));
        case CONTROLLER ->
            "It was fenced repeatedly, or got no metadata: check the network, its machine, and its log.";
        case OPERATOR -> "To end that, run 'milena cluster promote %d'.".formatted(broker);
      };
    }
  }

  public Degradation {
    peers = List.copyOf(peers);
  }

  /** A broker's degradations, by directory id, {@link #WHOLE_BROKER} or {@link #DEMOTION}. */
  public static Map<Uuid, Degradation> of(ClusterImage image, int broker) {
    return image.degradations().getOrDefault(broker, Map.of());
  }

  /** The worst of the broker's degradations and that of its directory, which may be null. */
  public static Degradation of(ClusterImage image, int broker, Uuid directory) {
    Map<Uuid, Degradation> all = of(image, broker);
    Degradation own = directory == null ? NONE : all.getOrDefault(directory, NONE);
    return own.orWorse(all.getOrDefault(WHOLE_BROKER, NONE))
        .orWorse(all.getOrDefault(DEMOTION, NONE));
  }

  private Degradation orWorse(Degradation other) {
    return other.isWorseThan(this) ? other : this;
  }

  /** The degradation of each broker's replica of this partition. */
  public static IntFunction<Degradation> ofReplicas(ClusterImage image, PartitionImage partition) {
    return broker -> of(image, broker, partition.directoryOf(broker));
  }

  /** Whether the leader is degraded, and the ISR has a replica that is less so. */
  public static boolean hasBetterLeader(ClusterImage image, PartitionImage partition) {
    IntFunction<Degradation> replicas = ofReplicas(image, partition);
    Degradation leader = replicas.apply(partition.leader());
    return leader.isInForce()
        && partition.isr().stream().anyMatch(id -> leader.isWorseThan(replicas.apply(id)));
  }

  /** Whether the broker or one of its directories is degraded or demoted. */
  public static boolean affects(ClusterImage image, int broker) {
    return worstOf(image, broker).isInForce();
  }

  public static Degradation worstOf(ClusterImage image, int broker) {
    return of(image, broker).values().stream()
        .max(Comparator.comparing(Degradation::stage))
        .orElse(NONE);
  }

  /**
   * Whether a replica belongs outside this ISR: it is degraded, and enough other members are no
   * worse. Only a full disk leaves a single copy or a single rack at once. Any other replica may
   * still keep up, and has {@code replica.lag.time.max.ms} for that.
   */
  public static boolean excludes(
      int broker,
      Collection<Integer> isr,
      int minInSync,
      IntFunction<Degradation> replicas,
      IntFunction<Optional<String>> racks) {
    Degradation its = replicas.apply(broker);
    if (!its.isInForce()) {
      return false;
    }
    List<Integer> others =
        isr.stream().filter(id -> id != broker && !replicas.apply(id).isWorseThan(its)).toList();
    List<Optional<String>> otherRacks = others.stream().map(racks::apply).distinct().toList();
    boolean isSpare =
        others.size() > 1 && (otherRacks.size() > 1 || otherRacks.contains(racks.apply(broker)));
    return others.size() >= minInSync && (isSpare || its.cause == Cause.DISK_FULL);
  }

  public boolean isInForce() {
    return stage == Stage.DEGRADED || stage == Stage.DEMOTED;
  }

  public boolean isWorseThan(Degradation other) {
    return stage.compareTo(other.stage) > 0;
  }

  /** The factor by which the relapses lengthen both waits. */
  public int backoff() {
    return 1 << Math.min(relapses, DOUBLINGS_MAX);
  }

  public Degradation onProbation(long wallMs) {
    return new Degradation(Stage.PROBATION, cause, wallMs, relapses, peers);
  }

  public long probationMs() {
    return PROBATION_MS * backoff();
  }
}
