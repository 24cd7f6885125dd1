package milena.common.config;

import static milena.common.config.Setting.integer;
import static milena.common.config.Setting.list;
import static milena.common.config.Setting.text;
import static milena.common.config.Setting.type;
import static milena.common.config.Setting.wide;

import java.util.List;

/** Defines the settings for connections, requests, fetches and metrics. */
final class NetworkSettings {
  private static final String THREADS = "threads follow from the number of cores";
  private static final String PARKED =
      "partitions complete waiting requests, so no purge is needed";
  private static final String METRICS = "metrics work without it";

  private NetworkSettings() {}

  static List<Setting> all() {
    return List.of(
        integer("socket.send.buffer.bytes", 102_400)
            .doc(
                "The kernel's send buffer of a connection; default 768 KiB, -1 lets the system choose."),
        integer("socket.receive.buffer.bytes", 102_400)
            .doc(
                "The kernel's receive buffer of a connection; by default, or with -1, the system sizes it."),
        integer("socket.request.max.bytes", 104_857_600)
            .atLeast(1)
            .doc("The largest accepted request; a larger one closes its connection."),
        integer("socket.listen.backlog.size", 50)
            .atLeast(1)
            .doc("How many connections may wait to be accepted; default 4,096."),
        wide("socket.connection.setup.timeout.ms", 10_000L)
            .doc("The timeout for connecting to another node; default 3 s."),
        wide("socket.connection.setup.timeout.max.ms", 30_000L)
            .idle("each attempt waits as long as the first")
            .doc("The maximum connection setup timeout after repeated failures."),
        integer("max.connections", Integer.MAX_VALUE)
            .atLeast(0)
            .clusterWide()
            .doc("The maximum number of connections."),
        integer("max.connections.per.ip", Integer.MAX_VALUE)
            .atLeast(0)
            .clusterWide()
            .doc("The maximum number of connections from one address."),
        text("max.connections.per.ip.overrides", "")
            .clusterWide()
            .doc("Connection limits by address: host:count, separated by commas."),
        integer("max.connection.creation.rate", Integer.MAX_VALUE)
            .atLeast(0)
            .clusterWide()
            .doc("The maximum number of new connections a second."),
        wide("connections.max.idle.ms", 600_000L)
            .doc("How long a connection may be idle before it is closed."),
        wide("connections.max.reauth.ms", 0L)
            .doc("How long a SASL session lasts before it must authenticate again."),
        integer("connection.failed.authentication.delay.ms", 100)
            .atLeast(0)
            .doc("The delay before a connection that failed to authenticate is closed."),
        wide("queued.max.request.bytes", -1L)
            .doc("Size of unfinished requests at which reading pauses; -1 lets the node choose."),
        integer("queued.max.requests", 500)
            .atLeast(1)
            .idle("unfinished requests are limited by their size, and for each connection")
            .doc("Number of unfinished requests at which reading pauses."),
        integer("request.timeout.ms", 30_000).doc("The timeout of a request between nodes."),
        integer("max.request.partition.size.limit", 2000)
            .atLeast(1)
            .doc("Maximum number of partitions in a response to DescribeTopicPartitions."),
        integer("fetch.max.bytes", 55 * 1024 * 1024)
            .atLeast(1024)
            .doc("The largest response to a fetch, whatever the client requests."),
        integer("max.incremental.fetch.session.cache.slots", 1000)
            .atLeast(0)
            .doc("The maximum number of incremental fetch sessions."),
        integer("num.network.threads", 3)
            .atLeast(1)
            .clusterWide()
            .idle(THREADS)
            .doc("Threads that read and write sockets."),
        integer("num.io.threads", 8)
            .atLeast(1)
            .clusterWide()
            .idle(THREADS)
            .doc("Threads that process requests."),
        integer("background.threads", 10)
            .atLeast(1)
            .clusterWide()
            .idle(THREADS)
            .doc("Threads for background tasks."),
        integer("fetch.purgatory.purge.interval.requests", 1000)
            .idle(PARKED)
            .doc("Completed fetches after which the waiting ones are purged."),
        integer("producer.purgatory.purge.interval.requests", 1000)
            .idle(PARKED)
            .doc("Completed produce requests after which the waiting ones are purged."),
        integer("delete.records.purgatory.purge.interval.requests", 1)
            .idle(PARKED)
            .doc("Completed record deletions after which the waiting ones are purged."),
        integer("share.fetch.purgatory.purge.interval.requests", 1000)
            .idle(PARKED)
            .doc("Completed share fetches after which the waiting ones are purged."),
        type("client.quota.callback.class", null).doc("The plugin that decides clients' quotas."),
        integer("quota.window.num", 11)
            .atLeast(1)
            .doc("How many samples a client quota is measured over."),
        integer("quota.window.size.seconds", 1)
            .atLeast(1)
            .doc("How long a sample of a client quota is."),
        integer("controller.quota.window.num", 11)
            .atLeast(1)
            .doc("How many samples a quota of metadata changes is measured over."),
        integer("controller.quota.window.size.seconds", 1)
            .atLeast(1)
            .doc("How long a sample of a quota of metadata changes is."),
        list("metric.reporters", "org.apache.kafka.common.metrics.JmxReporter")
            .doc("Plugins that receive client metrics."),
        list("kafka.metrics.reporters").idle(METRICS).doc("Plugins that report Yammer metrics."),
        integer("kafka.metrics.polling.interval.secs", 10)
            .atLeast(1)
            .idle(METRICS)
            .doc("How often reporters of Yammer metrics are polled."),
        integer("metrics.num.samples", 2)
            .atLeast(1)
            .idle(METRICS)
            .doc("How many samples a metric is computed from."),
        wide("metrics.sample.window.ms", 30_000L)
            .atLeast(1)
            .idle(METRICS)
            .doc("How long a sample of a metric is."),
        text("metrics.recording.level", "INFO")
            .idle(METRICS)
            .doc("The level of detail of metrics."),
        integer("telemetry.max.bytes", 1024 * 1024)
            .atLeast(1)
            .doc("The largest size of the metrics that a client pushes."));
  }
}
