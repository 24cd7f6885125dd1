package milena.kafka.api.share.delivery;

import java.util.List;
import milena.broker.share.delivery.ShareGauges;
import milena.broker.share.delivery.ShareLeaders;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.data.LocalPartitions;
import milena.kafka.api.group.GroupProtocols;
import milena.metrics.Metrics;

/** Creates the handlers for share consumers. */
public final class ShareApis {
  private final List<ApiHandler<?>> handlers;

  /**
   * @param sessionsMax {@code group.share.max.share.sessions}
   * @param fetchMaxBytes the largest response ({@code fetch.max.bytes})
   */
  public ShareApis(
      ShareLeaders leaders,
      LocalPartitions partitions,
      GroupProtocols protocols,
      int sessionsMax,
      int fetchMaxBytes,
      Metrics metrics) {
    ShareSessions sessions = new ShareSessions(sessionsMax, leaders);
    ShareCounters counters = new ShareCounters(sessions);
    ShareAcknowledgements acknowledgements =
        new ShareAcknowledgements(leaders, partitions, counters);
    metrics.add(counters);
    metrics.add(new ShareGauges(leaders));
    handlers =
        List.of(
            new ShareFetchHandler(protocols, acknowledgements, sessions, fetchMaxBytes),
            new ShareAcknowledgeHandler(protocols, acknowledgements, sessions));
  }

  public List<ApiHandler<?>> handlers() {
    return handlers;
  }
}
