/**
 * Scenarios that must have the same outcome with Alpakka Kafka and with {@code milena.streams}.
 *
 * <p>Each scenario is written once, against Alpakka Kafka, in the package {@code alpakka}. {@link
 * milena.streams.parity.Scenarios} compiles the same files a second time with other imports. Only
 * the class {@code Settings}, which tells the settings where the brokers are, exists twice. {@code
 * milena.it.client.AlpakkaParityIT} runs both versions; {@code -Dscenarios=Commit.*} selects
 * scenarios by class and method name.
 */
package milena.streams.parity;
