package milena.mirror.cli;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import milena.cli.client.ClientCommand;
import milena.cli.client.CommandFailure;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.UsageError;
import milena.common.PatternLimits;
import milena.mirror.api.MirrorChange;
import milena.mirror.api.MirrorMessages;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.core.MirrorReport;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.utils.Time;

/** Sends a command's queries and changes to one broker, and to another one after a failure. */
abstract class MirrorSubcommand extends ClientCommand {
  static final int SOURCE_TIMEOUT_MS = 10_000;

  private static final long POLL_MS = 250;
  private static final int WAIT_SECONDS = 60;

  /** A broker may wait for the source, and only its response explains the failure. */
  private static final int RESPONSE_MIN_MS = 30_000;

  private DirectBrokerClient client;

  /** Null before the first request and after a failed one. */
  private Node broker;

  abstract void execute() throws InterruptedException;

  @Override
  protected final void run() throws InterruptedException {
    try (DirectBrokerClient opened = new DirectBrokerClient(cluster.properties())) {
      client = opened;
      execute();
    } catch (UnsupportedVersionException e) {
      throw new CommandFailure("UNSUPPORTED_VERSION: " + e.getMessage());
    }
  }

  final <T> T query(MirrorQuery query, Class<T> type) {
    return send(new DescribeLogDirsRequest.Builder(MirrorMessages.request(query)), type);
  }

  final List<String> list(MirrorQuery.Type type, String source) {
    return List.of(query(MirrorQuery.of(type, source, ""), String[].class));
  }

  final MirrorReport report(String source, String topics, int sourceTimeoutMs) {
    return query(MirrorQuery.report(source, topics, sourceTimeoutMs), MirrorReport.class);
  }

  /**
   * Compares the clusters.
   *
   * @param withAccess whether to include users and quotas
   */
  final List<Difference> compare(
      String source, String topics, int sourceTimeoutMs, boolean withAccess) {
    try {
      return List.of(
          query(
              new MirrorQuery(
                  MirrorQuery.Type.COMPARISON, source, topics, sourceTimeoutMs, withAccess),
              Difference[].class));
    } catch (InvalidRequestException e) {
      return List.of(
          new Difference(
              Difference.Kind.UNKNOWN, "cannot compare the clusters: upgrade all brokers."));
    }
  }

  /** Joins the differences that stop a command; empty if there are none. */
  static String obstacles(List<Difference> differences, boolean isAccepted) {
    return differences.stream()
        .filter(each -> each.stops(isAccepted))
        .map(Difference::text)
        .collect(Collectors.joining(" Also, "));
  }

  final void list(List<Difference> differences) {
    if (!json) {
      differences.forEach(
          each ->
              say(
                  (each.verdict() == Difference.Verdict.NOTE ? "Note: " : "Warning: ")
                      + each.text()));
    }
  }

  final List<String> change(MirrorChange change) {
    return List.of(
        send(
            new AlterPartitionReassignmentsRequest.Builder(MirrorMessages.request(change)),
            String[].class));
  }

  private <T> T send(AbstractRequest.Builder<?> request, Class<T> type) {
    Node target = broker == null ? client.first() : broker;
    broker = null;
    ApiMessage response =
        client.ask(target, request, Math.max(client.timeoutMs(), RESPONSE_MIN_MS)).data();
    broker = target;
    return MirrorMessages.FIELDS.resultIn(response, type);
  }

  /**
   * Repeats a comparison until no difference stops the command, and returns the remaining ones.
   *
   * @param failure supplies the message after the timeout, with {@code %s} for the differences
   */
  final List<Difference> await(
      Supplier<List<Difference>> comparison, boolean isAccepted, Supplier<String> failure)
      throws InterruptedException {
    long deadlineMs = Time.SYSTEM.hiResClockMs() + 1000L * cluster.timeoutSeconds(WAIT_SECONDS);
    while (true) {
      List<Difference> differences;
      try {
        differences = comparison.get();
      } catch (RetriableException e) {
        differences = List.of(new Difference(Difference.Kind.UNKNOWN, e.getMessage()));
      }
      String obstacles = obstacles(differences, isAccepted);
      if (obstacles.isEmpty()) {
        return differences;
      }
      if (Time.SYSTEM.hiResClockMs() >= deadlineMs) {
        list(differences.stream().filter(each -> !each.stops(isAccepted)).toList());
        throw new CommandFailure(
            failure.get().formatted(obstacles)
                + (obstacles(differences, true).isEmpty() ? " To accept that, add --yes." : ""));
      }
      Thread.sleep(POLL_MS);
    }
  }

  /** Returns an option's pattern, or throws a usage error if it is invalid. */
  static String pattern(String option, String pattern) {
    String fault = PatternLimits.fault(pattern);
    if (fault != null) {
      throw new UsageError("%s is not a valid regular expression: %s.".formatted(option, fault));
    }
    return pattern;
  }

  /** Converts a number of a report to a table cell. */
  static Long known(long number) {
    return number < 0 ? null : number;
  }
}
