package milena.node.actors;

import java.util.List;
import milena.broker.raft.MetadataLog;
import milena.common.KafkaLibrary;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/**
 * Publishes the metrics that every node has: its Kafka version, its start time and its metadata
 * state.
 */
record NodeGauges(MetadataLog log, long startMs) implements Metrics.Source {
  private static final String NO_ERRORS =
      "Always 0: a node shuts down when it can't apply its metadata.";

  private static final Family VERSION =
      Family.state(
          "kafka_server_app_info",
          "kafka.server",
          "app-info",
          "version",
          "1 for the version of Apache Kafka whose protocol this node speaks.");
  private static final Family STARTED =
      attribute("app-info", "start-time-ms", "When this node started, in Unix time.");
  private static final Family APPLIED =
      attribute(
          "broker-metadata-metrics",
          "last-applied-record-offset",
          "Number of the last metadata event applied here.");

  private static final Family VOTERS =
      attribute("raft-metrics", "number-of-voters", "The voters that this node knows.");

  /** Alert rules for Kafka expect these counters. They are always 0 on a running node. */
  private static final List<Family> ERRORS =
      List.of(
          Family.gauge("kafka.controller", "KafkaController", "MetadataErrorCount", NO_ERRORS),
          attribute("broker-metadata-metrics", "metadata-load-error-count", NO_ERRORS),
          attribute("broker-metadata-metrics", "metadata-apply-error-count", NO_ERRORS));

  private static Family attribute(String type, String name, String help) {
    String own = "kafka_server_" + type.replace("-", "") + "_" + name.replace('-', '_');
    return Family.attribute(Kind.GAUGE, own, "kafka.server", type, name, help);
  }

  @Override
  public void read(Samples samples) {
    samples.add(VERSION, 1, KafkaLibrary.VERSION);
    samples.add(VOTERS, log.voters().size());
    samples.add(STARTED, startMs);
    samples.add(APPLIED, log.image().lastSequence());
    ERRORS.forEach(family -> samples.add(family, 0));
  }
}
