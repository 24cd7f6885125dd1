/**
 * TLS and SASL for Kafka's protocol, for listeners and for connections to other brokers. It has no
 * sockets: those are in {@link milena.kafka.server} and {@link milena.client}.
 *
 * <p>{@link milena.kafka.authentication.SaslLogin} decides what happens in a login. It is a plain
 * object that neither blocks nor reads a clock. The mechanisms are those of kafka-clients.
 */
package milena.kafka.authentication;
