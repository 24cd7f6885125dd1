/**
 * Kafka's protocol over TCP.
 *
 * <p>{@link milena.kafka.server.KafkaServer} binds the listeners and runs a few event loops. Each
 * connection belongs to one loop and has a {@link milena.kafka.server.ClientConnection}, which cuts
 * the stream into frames ({@link milena.kafka.server.FrameReader}), starts requests in order, and
 * writes the responses in the same order.
 *
 * <p>Where a listener has TLS or SASL, {@link milena.kafka.server.LoginHandler} first finds out who
 * the client is. Only then the connection gets its {@code ClientConnection}.
 *
 * <p>These have limits: the size of a frame, the bytes of all requests together ({@link
 * milena.kafka.server.RequestBudget}), the requests in flight of a connection, and its unsent
 * bytes. At a limit the connection is read no further, so TCP slows the client down. Malformed
 * bytes close the connection, with a rate-limited log line.
 *
 * <p>Before its handler, each request passes the limits for what clients choose: the heap that its
 * lists take ({@link milena.kafka.server.RequestReader}, {@link milena.kafka.server.RequestHeap}),
 * its names ({@link milena.kafka.server.LongNames}) and its answer ({@link
 * milena.kafka.server.LargeAnswers}).
 */
package milena.kafka.server;
