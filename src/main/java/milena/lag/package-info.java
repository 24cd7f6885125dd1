/**
 * This package computes consumer lag for groups of all types, using Kafka's own requests.
 *
 * <p>The data pass through {@code ClusterOffsets} → {@code GroupSurvey} → {@code GroupLag}, and
 * then to the console's {@code GroupPage}, or through {@code LagSurvey} to {@code LagMetrics}. A
 * node gets members ({@code DescribeRequests}) and committed offsets from the coordinators, and
 * then end offsets, timestamps and consumer throughput from the leaders. {@code LagDiagnosis}
 * explains why a member is slow.
 *
 * <p>{@code milena groups describe} runs the same survey over its own connections, so it works with
 * any Kafka cluster. Only its end offsets come from Kafka's admin client.
 */
package milena.lag;
