/**
 * How groups are doing. {@link milena.kafka.lag.GroupLag} is the one answer that the console, the
 * command line and {@link milena.kafka.lag.LagMetrics} show. On a node, {@link
 * milena.kafka.lag.GroupSurvey} collects its facts with Kafka's own requests; the command line
 * collects them with Kafka's admin client.
 */
package milena.kafka.lag;
