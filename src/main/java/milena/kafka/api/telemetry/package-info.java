/**
 * This package receives the metrics that clients push (KIP-714). Subscriptions in the cluster's
 * configuration select the clients and metrics. {@code PushTelemetryHandler} passes the metrics to
 * plugins and to {@code ClientMetrics}.
 */
package milena.kafka.api.telemetry;
