package milena.node;

import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import milena.broker.membership.Absences;
import milena.common.config.QuorumConfig;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;

/** Looks every second for the problems that no request meets, from a node's start to its stop. */
final class ProblemWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final NodeCore core;
  private final RunState state;
  private final Absences absences;

  private ProblemWatch(NodeCore core, RunState state) {
    this.core = core;
    this.state = state;
    this.absences =
        new Absences(
            core.problems(),
            core.config().quorum().voters().stream().map(QuorumConfig.Voter::id).toList());
  }

  /** It ends with the node's actor system. */
  static void start(NodeCore core, RunState state) {
    ProblemWatch watch = new ProblemWatch(core, state);
    core.system()
        .scheduler()
        .scheduleWithFixedDelay(INTERVAL, INTERVAL, watch::look, core.system().executionContext());
  }

  private void look() {
    if (state.isRunning()) {
      ClusterImage image = core.images().current();
      absences.look(image, core.log().quorum(), silent(image), Set.copyOf(core.refusing()));
    }
  }

  private Set<Integer> silent(ClusterImage image) {
    Set<Integer> silent = new HashSet<>();
    for (Member member : Cluster.get(core.system()).state().getUnreachable()) {
      for (MemberNode node : image.membership().nodes().values()) {
        if (node.uid() == member.uniqueAddress().longUid()) {
          silent.add(node.id());
        }
      }
    }
    return silent;
  }
}
