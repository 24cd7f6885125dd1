package milena.kafka.server;

import java.util.Comparator;
import java.util.Map;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import milena.quota.ClientUse;
import milena.quota.QuotaType;

/** Exposes the usage and throttle time of clients with quotas. */
record QuotaGauges(ServerContext server) implements Metrics.Source {
  private static final Family BYTES =
      family("byte_rate", "Throughput of clients with a byte-rate quota, in bytes per second.");
  private static final Family TIME =
      family("request_time", "Percentage of one thread used by clients with a request quota.");
  private static final Family PAUSE =
      family("throttle_time", "Average throttle time of requests that exceed a quota, in ms.");

  /** The names of Kafka's quotas. */
  private static final Map<QuotaType, String> RESOURCES =
      Map.of(
          QuotaType.PRODUCER_BYTES, "Produce",
          QuotaType.CONSUMER_BYTES, "Fetch",
          QuotaType.REQUEST_TIME, "Request");

  /** Further clients aren't shown. Throttled clients come first. */
  private static final int CLIENTS_MAX = 1_000;

  /** Clients with longer names aren't shown. */
  private static final int NAME_MAX = 200;

  private static Family family(String name, String help) {
    return Family.own(
        Kind.GAUGE, "kafka_server_quota_" + name, help, "resource", "user", "clientId");
  }

  @Override
  public void read(Samples samples) {
    server.quotas().use(server.nowMs()).stream()
        .filter(each -> each.user().length() + each.clientId().length() <= NAME_MAX)
        .sorted(Comparator.comparingDouble(ClientUse::pauseMs).reversed())
        .limit(CLIENTS_MAX)
        .forEach(
            each -> {
              String[] labels = {RESOURCES.get(each.type()), each.user(), each.clientId()};
              Family used = each.type() == QuotaType.REQUEST_TIME ? TIME : BYTES;
              samples.add(used, each.perSecond(), labels);
              samples.add(PAUSE, each.pauseMs(), labels);
              String rate = each.type() == QuotaType.REQUEST_TIME ? "request-time" : "byte-rate";
              samples.add(bean(labels[0], rate), each.perSecond(), labels[1], labels[2]);
              samples.add(bean(labels[0], "throttle-time"), each.pauseMs(), labels[1], labels[2]);
            });
  }

  private static Family bean(String resource, String attribute) {
    return Family.onlyAttribute("kafka.server", resource, attribute, "user", "client-id");
  }
}
