/**
 * This package implements TLS and SASL for listeners and for connections to other brokers. The
 * sockets are in {@link milena.kafka.server} and {@link milena.client}.
 *
 * <p>{@link milena.kafka.authentication.SaslLogin} decides what happens in an authentication. It is
 * a plain object that neither blocks nor reads a clock. The mechanisms are those of kafka-clients.
 */
package milena.kafka.authentication;
