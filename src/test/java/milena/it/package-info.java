/**
 * The packages below this one test Milena from outside, with real clients and tools, by subject.
 *
 * <p>Most tests use a {@link milena.it.fixture.TestBroker}, which runs Milena, or Apache Kafka with
 * {@code -Dbroker=kafka}. A compatibility test that fails against Apache Kafka is wrong. Each test
 * uses unique topic and group names, so most classes share one broker. A class that kills its
 * broker starts its own.
 *
 * <p>With {@code -Dlong=true} (the Maven profile {@code long}), randomized tests run at full
 * length.
 */
package milena.it;
