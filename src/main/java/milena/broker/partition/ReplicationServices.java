package milena.broker.partition;

import java.util.function.Supplier;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.recovery.LogReport;
import milena.replication.InSyncProposal;

/**
 * Connects a node's replicas to replication: followers to the fetchers, leaders to the sender of
 * their proposals and the cluster's metadata. Until {@link #connect}, replicas neither fetch nor
 * propose.
 */
public final class ReplicationServices {
  private final long lagMaxMs;
  private volatile Recipient<FetcherCommand> fetchers;
  private volatile Recipient<LeaderProposal> proposals;
  private volatile Recipient<PendingLogReport> reports;
  private volatile RecoveryProblems problems = new RecoveryProblems(new Problems(Problem.CLUSTER));
  private volatile Supplier<ClusterImage> images = () -> ClusterImage.EMPTY;

  /**
   * @param lagMaxMs {@code replica.lag.time.max.ms}
   */
  public ReplicationServices(long lagMaxMs) {
    this.lagMaxMs = lagMaxMs;
  }

  /**
   * @param newestImage the newest cluster image on this node
   */
  public void connect(
      Recipient<FetcherCommand> fetchersOfNode,
      Recipient<LeaderProposal> proposalsOfNode,
      Supplier<ClusterImage> newestImage) {
    fetchers = fetchersOfNode;
    proposals = proposalsOfNode;
    images = newestImage;
  }

  /** Lets replicas report lost records to the controller and to the operator. */
  public void connectRecovery(Recipient<PendingLogReport> reportsOfNode, Problems board) {
    reports = reportsOfNode;
    problems = new RecoveryProblems(board);
  }

  ClusterImage cluster() {
    return images.get();
  }

  RecoveryProblems problems() {
    return problems;
  }

  void report(LogReport report) {
    Recipient<PendingLogReport> to = reports;
    if (to != null) {
      to.tell(new PendingLogReport(report));
    }
  }

  long lagMaxMs() {
    return lagMaxMs;
  }

  void tellFetchers(FetcherCommand command) {
    Recipient<FetcherCommand> to = fetchers;
    if (to != null) {
      to.tell(command);
    }
  }

  void propose(
      TopicIdPartition id, InSyncProposal proposal, Recipient<PartitionReplica.Command> replica) {
    Recipient<LeaderProposal> to = proposals;
    if (to != null) {
      to.tell(new LeaderProposal(id, proposal, replica));
    }
  }
}
