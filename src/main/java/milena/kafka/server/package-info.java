/**
 * Kafka's protocol over TCP.
 *
 * <p>{@link milena.kafka.server.KafkaServer} binds the listeners and runs a few event loops. Each
 * connection belongs to one loop and has a {@link milena.kafka.server.ClientConnection}, which cuts
 * the stream into frames ({@link milena.kafka.server.wire.FrameReader}), starts requests in order,
 * and writes the responses in the same order.
 *
 * <p>Where a listener has TLS or SASL, {@link milena.kafka.server.LoginHandler} first finds out who
 * the client is. Only then the connection gets its {@code ClientConnection}.
 *
 * <p>A connection is read no further while it has too many requests in flight or too many unsent
 * bytes, so TCP slows the client down. Malformed bytes close it, with a rate-limited log line.
 * Before its handler, each request passes the limits of {@link milena.kafka.server.limits}.
 */
package milena.kafka.server;
