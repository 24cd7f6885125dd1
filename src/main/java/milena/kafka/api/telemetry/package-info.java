/**
 * Clients push their metrics to the brokers (KIP-714). Subscriptions, which are settings of the
 * cluster, say which clients push what. {@link milena.kafka.api.telemetry.PushTelemetryHandler}
 * hands the metrics to plug-ins and to {@link milena.kafka.api.telemetry.ClientMetrics}.
 */
package milena.kafka.api.telemetry;
