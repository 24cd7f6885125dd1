package milena.cli.client.reassign;

import java.io.PrintWriter;
import java.util.function.BooleanSupplier;
import milena.balancer.api.BalancerQuery;
import milena.balancer.core.BalancerStatus;
import milena.cli.client.ClusterOptions;
import milena.cli.client.CommandFailure;
import milena.cli.client.DirectBrokerClient;
import milena.common.ClientText;
import milena.metadata.BalancerChange;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.utils.Time;

/** Sends a command's requests to a Milena cluster's balancer. */
public final class BalancerLink implements AutoCloseable {
  private static final int RESPONSE_MIN_MS = 30_000;
  private static final long POLL_MS = 500;
  private static final long REPORT_MS = 10_000;

  /** A request may take this long to reach the balancer, or to get a new plan. */
  private static final long STANDSTILL_MS = 10_000;

  private final DirectBrokerClient client;
  private final int timeoutMs;

  public BalancerLink(ClusterOptions cluster) {
    client = new DirectBrokerClient(cluster.properties());
    timeoutMs = client.timeoutMs();
  }

  public BalancerStatus status(boolean isDryRun) {
    var request = BalancerQuery.FIELDS.queryRequest(new BalancerQuery(isDryRun, false));
    return send(new DescribeLogDirsRequest.Builder(request), BalancerStatus.class);
  }

  public void change(BalancerChange change) {
    send(
        new AlterPartitionReassignmentsRequest.Builder(BalancerQuery.FIELDS.changeRequest(change)),
        String.class);
  }

  /** Returns false if the cluster has no balancer, as Apache Kafka. */
  boolean changeIfSupported(BalancerChange change) {
    try {
      change(change);
      return true;
    } catch (UnsupportedVersionException e) {
      return false;
    }
  }

  /** Retries while brokers restart. Every request is safe to repeat. */
  private <T> T send(AbstractRequest.Builder<?> request, Class<T> type) {
    long deadlineMs = Time.SYSTEM.hiResClockMs() + timeoutMs;
    while (true) {
      try {
        return BalancerQuery.FIELDS.resultIn(
            client.ask(client.first(), request, Math.max(timeoutMs, RESPONSE_MIN_MS)).data(), type);
      } catch (RetriableException e) {
        if (e instanceof UnknownTopicOrPartitionException
            || Time.SYSTEM.hiResClockMs() >= deadlineMs) {
          throw e;
        }
        Time.SYSTEM.sleep(POLL_MS);
      }
    }
  }

  /**
   * Waits for the result of a request, and prints the progress.
   *
   * @throws CommandFailure when nothing moves any more, and the result is not reached
   */
  public void await(BooleanSupplier isDone, PrintWriter progress) {
    long movingMs = Time.SYSTEM.hiResClockMs();
    long reportedMs = movingMs - REPORT_MS;
    while (!isDone.getAsBoolean()) {
      BalancerStatus status = status(false);
      long nowMs = Time.SYSTEM.hiResClockMs();
      movingMs = status.running() + status.planned() > 0 ? nowMs : movingMs;
      if (nowMs - movingMs >= STANDSTILL_MS) {
        throw new CommandFailure(
            status.hasRequests()
                ? "Nothing moves. "
                    + String.join(" ", status.obstacles())
                    + " The request stays in force until 'milena reassign cancel'."
                : "The request was cancelled.");
      }
      if (nowMs - reportedMs >= REPORT_MS && movingMs == nowMs) {
        reportedMs = nowMs;
        progress.println(
            ClientText.escaped(
                (status.summary() + " " + String.join(" ", status.obstacles())).strip()));
        progress.flush();
      }
      Time.SYSTEM.sleep(POLL_MS);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
