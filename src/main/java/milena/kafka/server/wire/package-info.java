/**
 * This package converts between messages and Netty's buffers. {@code FrameReader} splits a stream
 * into frames, and {@code RequestReader} parses a frame. {@code ResponseEncoder} writes a response,
 * whose records stay file regions.
 */
package milena.kafka.server.wire;
