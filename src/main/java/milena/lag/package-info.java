/**
 * How groups are doing. {@link milena.lag.GroupLag} is the one answer that the console, the command
 * line and {@link milena.lag.LagMetrics} show. {@link milena.lag.GroupSurvey} reads groups of all
 * types for them, with Kafka's own requests.
 */
package milena.lag;
