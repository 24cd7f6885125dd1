package milena.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;

/** This plugin for {@code metric.reporters} receives the metrics that clients push. */
public final class PushedMetrics implements MetricsReporter, ClientTelemetryExporterProvider {
  /** What came, each with the client's id before it. */
  public static final BlockingQueue<String> RECEIVED = new LinkedBlockingQueue<>();

  @Override
  public ClientTelemetryExporter clientTelemetryExporter() {
    return (context, payload) ->
        RECEIVED.add(context.authorizableRequestContext().clientId() + parsed(payload.data()));
  }

  private static MetricsData parsed(ByteBuffer data) {
    try {
      return MetricsData.parseFrom(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void init(List<KafkaMetric> metrics) {}

  @Override
  public void metricChange(KafkaMetric metric) {}

  @Override
  public void metricRemoval(KafkaMetric metric) {}

  @Override
  public void close() {}
}
