package milena.cli.client.groups;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import milena.cli.client.ResultTable;
import milena.common.Amounts;
import milena.group.history.PastRebalance;
import milena.group.history.PastRebalance.Cause;

/** Formats a group's last rebalances for {@code groups describe}. */
final class RebalanceTables {
  private RebalanceTables() {}

  static ResultTable json(List<PastRebalance> rebalances) {
    ResultTable rows = new ResultTable("start_ms", "duration_ms", "causes", "omitted_causes");
    for (PastRebalance each : rebalances) {
      rows.add(each.startMs(), each.durationMs(), each.causes(), each.omittedCauses());
    }
    return rows;
  }

  /** Each cause has a row, and the first row of a rebalance says when and how long. */
  static ResultTable text(List<PastRebalance> rebalances) {
    ResultTable rows = new ResultTable("rebalance", "took", "client", "host", "setting", "cause");
    for (PastRebalance each : rebalances) {
      Object start = Instant.ofEpochMilli(each.startMs()).truncatedTo(ChronoUnit.SECONDS);
      String took = each.durationMs() == null ? "in progress" : Amounts.time(each.durationMs());
      String more =
          each.omittedCauses() == 0 ? "" : ", and %d more changes".formatted(each.omittedCauses());
      for (Cause cause : each.causes()) {
        rows.add(
            start,
            took,
            cause.instance() == null ? cause.client() : cause.instance(),
            cause.host(),
            cause.setting(),
            cause.text() + (cause.reason() == null ? "" : ": \"" + cause.reason() + "\"") + more);
        start = took = more = "";
      }
    }
    return rows;
  }
}
