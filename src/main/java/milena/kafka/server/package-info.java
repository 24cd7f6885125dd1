/**
 * This package serves Kafka's protocol over TCP. {@link milena.kafka.server.KafkaServer} binds the
 * listeners and runs a few event loops, and each connection belongs to one loop. On a listener with
 * TLS or SASL, {@link milena.kafka.server.LoginHandler} first authenticates the client.
 *
 * <p>Every request passes through {@code FrameReader} → {@code ClientConnection} → {@code
 * RequestPipeline} → {@code PendingRequest} → {@code RequestReader} → the permission check → the
 * API's handler → {@code ResponseWriter} → {@code Reply} → {@code ResponseEncoder}. A frame is
 * parsed when its turn comes, and checked against {@link milena.kafka.server.limits}. The handler
 * may complete on any thread, and {@code Reply} converts a failure to an error response. Responses
 * are sent in request order.
 *
 * <p>The server stops reading from a connection with too many in-flight requests or unsent bytes,
 * so TCP slows the client down. Malformed bytes close the connection, with a rate-limited log line.
 */
package milena.kafka.server;
