package milena.node;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes the parts of a node in reverse order. If one fails, the others are still closed. */
final class ShutdownSequence {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownSequence.class);

  private final Deque<Part> parts = new ArrayDeque<>();

  private record Part(String name, AutoCloseable closing) {}

  synchronized void add(String name, AutoCloseable closing) {
    parts.push(new Part(name, closing));
  }

  /** Closes everything; returns whether all parts closed without errors. */
  synchronized boolean run() {
    boolean clean = true;
    while (!parts.isEmpty()) {
      Part part = parts.pop();
      try {
        part.closing().close();
      } catch (Exception e) {
        clean = false;
        LOG.warn("Error while closing the {}; closing the rest of the node.", part.name(), e);
      }
    }
    return clean;
  }
}
