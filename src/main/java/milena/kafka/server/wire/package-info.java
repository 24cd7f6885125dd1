/**
 * Requests and responses as bytes in Netty's buffers. {@link milena.kafka.server.wire.FrameReader}
 * cuts a stream into frames, and {@link milena.kafka.server.wire.RequestReader} parses one. {@link
 * milena.kafka.server.wire.ResponseEncoder} writes a response, whose records stay regions of files.
 */
package milena.kafka.server.wire;
