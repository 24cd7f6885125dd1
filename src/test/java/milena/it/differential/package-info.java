/**
 * The differential test sends the same requests to Milena and to Apache Kafka.
 *
 * <p>A {@code Scenario} turns a seed into {@code Operation}s, with one generator class for each
 * subject. A {@code Session} runs them on one {@code Cluster}, and waits for {@code Quiescence}
 * after each change. {@code Observation} reduces a response to what a client can rely on. {@code
 * Comparison} reports each {@code Mismatch} that no {@code Allowance} covers, and shrinks it.
 */
package milena.it.differential;
