package milena.streams.link;

import akka.actor.typed.ActorRef;
import akka.util.ByteString;

/**
 * A message between one broker's link and another's gateway carries a part of a request or response
 * in the format of {@link Payloads}. Parts fit the frames of Akka's remoting and are sent in order.
 */
public sealed interface StreamMessage {
  /** Size of a part, well below {@code maximum-large-frame-size}. */
  int PART_BYTES = 1024 * 1024;

  /** Maximum number of parts; larger messages would exceed the memory. */
  int PARTS_MAX = 2048;

  /** The request's id, unique for its sender. */
  long id();

  /** The part's index, from 0. */
  int part();

  /** The number of parts, at least 1. */
  int parts();

  ByteString bytes();

  record Ask(long id, ActorRef<StreamMessage> replyTo, int part, int parts, ByteString bytes)
      implements StreamMessage {}

  record Response(long id, int part, int parts, ByteString bytes) implements StreamMessage {}

  /** The number of parts for these bytes. */
  static int partsOf(ByteString bytes) {
    return Math.max(1, (bytes.size() + PART_BYTES - 1) / PART_BYTES);
  }

  static ByteString part(ByteString bytes, int part) {
    return bytes.size() <= PART_BYTES
        ? bytes
        : bytes.slice(part * PART_BYTES, Math.min(bytes.size(), (part + 1) * PART_BYTES));
  }
}
