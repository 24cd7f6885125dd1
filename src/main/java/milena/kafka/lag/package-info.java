/**
 * How groups are doing. {@link milena.kafka.lag.GroupLag} is the one answer that the console, the
 * command line and {@link milena.kafka.lag.LagMetrics} show. {@link milena.kafka.lag.GroupSurvey}
 * reads groups of all types for them, with Kafka's own requests.
 */
package milena.kafka.lag;
