package milena.streams.link;

import akka.util.ByteString;
import akka.util.ByteStringBuilder;

/** Assembles the parts of one message; a missing part invalidates the rest. */
final class MessageAssembler {
  private final ByteStringBuilder bytes = new ByteStringBuilder();
  private int next;

  /** Adds a part. Returns the whole message after its last part, else null. */
  ByteString add(StreamMessage message) {
    if (message.part() != next) {
      return null;
    }
    next++;
    if (message.parts() == 1) {
      return message.bytes();
    }
    bytes.append(message.bytes());
    return next == message.parts() ? bytes.result().compact() : null;
  }
}
