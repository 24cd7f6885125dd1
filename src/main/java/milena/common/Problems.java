package milena.common;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node's active problems and those that other nodes have reported to it. A problem is
 * logged only when it appears and when it clears, so callers may report it repeatedly. The class is
 * thread-safe, and reads take no lock.
 */
public final class Problems {
  /** The limit per node. A further problem replaces a less severe one, or is dropped. */
  static final int MAX = 100;

  private static final Logger LOG = LoggerFactory.getLogger(Problems.class);

  private final int nodeId;
  private final Map<String, Problem> own = new LinkedHashMap<>();
  private final Map<Integer, List<Problem>> heard = new HashMap<>();
  private volatile List<Problem> all = List.of();
  private Consumer<List<Problem>> listener = problems -> {};
  private volatile OutageLog outages = OutageLog.WARNINGS;

  public Problems(int nodeId) {
    this.nodeId = nodeId;
  }

  public int nodeId() {
    return nodeId;
  }

  /** How this node logs that nodes are down. */
  public OutageLog outages() {
    return outages;
  }

  /** Call this before the node starts. */
  public void logOutagesWith(OutageLog outages) {
    this.outages = outages;
  }

  /**
   * Records a problem, and logs it unless it is already recorded with the same text.
   *
   * @param key names it for {@link #end}, such as {@code "disk /data"}
   */
  public synchronized void report(String key, Problem problem) {
    if (put(key, problem)) {
      log(problem);
      listener.accept(own());
    }
  }

  /** Like {@link #report}, but logs nothing, because other nodes do. */
  public synchronized void record(String key, Problem problem) {
    if (put(key, problem)) {
      listener.accept(own());
    }
  }

  /**
   * Like {@link #report}, but logs only the first occurrence. Use it if the text keeps changing.
   */
  public synchronized void update(String key, Problem problem) {
    if (own.containsKey(key)) {
      put(key, problem);
    } else {
      report(key, problem);
    }
  }

  private void log(Problem problem) {
    switch (problem.kind()) {
      case NO_MAJORITY, NODE_DOWN, NO_LINK, DEGRADED, STALL, PROBATION, VOTER_LAG, STARTING ->
          outages.log(LOG, "{}", problem.text());
      default -> LOG.warn("{}", problem.text());
    }
  }

  private boolean put(String key, Problem problem) {
    boolean hasRoom = own.size() < MAX || own.containsKey(key) || dropLessGraveThan(problem);
    if (!hasRoom || problem.equals(own.put(key, problem))) {
      return false;
    }
    publish();
    return true;
  }

  private boolean dropLessGraveThan(Problem problem) {
    Map.Entry<String, Problem> least =
        Collections.max(own.entrySet(), Comparator.comparing(each -> each.getValue().kind()));
    return least.getValue().kind().compareTo(problem.kind()) > 0
        && own.remove(least.getKey()) != null;
  }

  /**
   * Clears a problem, if it is recorded.
   *
   * @param line for the log; null for none
   */
  public synchronized void end(String key, String line) {
    if (own.remove(key) != null) {
      publish();
      if (line != null) {
        LOG.info("{}", line);
      }
      listener.accept(own());
    }
  }

  /**
   * Replaces the problems that another node has reported. A broken connection to this node is
   * logged here, too: only others can see that its certificate or its address is wrong.
   */
  public synchronized void hear(int node, List<Problem> problems) {
    List<Problem> kept = problems.stream().limit(MAX).toList();
    for (Problem each : kept) {
      if (each.kind() == Problem.Kind.NO_LINK && each.node() == nodeId && !all.contains(each)) {
        log(each);
      }
    }
    if (!kept.equals(heard.put(node, kept))) {
      publish();
    }
  }

  /** Returns the problems that these nodes have reported. */
  public synchronized List<Problem> heardFrom(IntPredicate nodes) {
    return sorted(
            heard.entrySet().stream()
                .filter(each -> nodes.test(each.getKey()))
                .flatMap(each -> each.getValue().stream()))
        .toList();
  }

  /** Keeps only the failed disks of a node that has fallen silent: they may be the reason. */
  public synchronized void silent(int node) {
    List<Problem> last = heard.getOrDefault(node, List.of());
    hear(node, last.stream().filter(each -> each.kind() == Problem.Kind.DISK_FAILED).toList());
  }

  private void publish() {
    Stream<Problem> others = heard.values().stream().flatMap(List::stream);
    all = sorted(Stream.concat(own.values().stream(), others)).toList();
  }

  private static Stream<Problem> sorted(Stream<Problem> problems) {
    return problems
        .distinct()
        .sorted(Comparator.comparing(Problem::kind).thenComparing(Problem::node));
  }

  /** Registers a listener for changes of this node's problems. The listener must not block. */
  public synchronized void onChange(Consumer<List<Problem>> ownProblems) {
    listener = ownProblems;
  }

  /** Returns the problems that this node detected itself, oldest first. */
  public synchronized List<Problem> own() {
    return List.copyOf(own.values());
  }

  /**
   * Returns the problems of all nodes, most severe first. They name users, addresses and paths, so
   * showing them requires DESCRIBE on the cluster.
   */
  public List<Problem> all() {
    return all;
  }

  /** Whether this node is down. The metadata can't tell while the controllers have no majority. */
  public boolean isDown(int node) {
    return all.stream()
        .anyMatch(each -> each.kind() == Problem.Kind.NODE_DOWN && each.node() == node);
  }
}
