package milena.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the warnings of a class, in all nodes of this JVM, until it is closed. */
public final class Warnings implements AutoCloseable {
  private final Logger logger;
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();

  Warnings(Class<?> teller) {
    this(teller.getName());
  }

  public Warnings(String teller) {
    logger = (Logger) LoggerFactory.getLogger(teller);
    events.start();
    logger.addAppender(events);
  }

  /** Returns the warnings that contain these words. */
  public List<String> containing(String words) {
    List<ILoggingEvent> soFar;
    synchronized (events) { // as its own appends are
      soFar = List.copyOf(events.list);
    }
    return soFar.stream()
        .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .filter(message -> message.contains(words))
        .toList();
  }

  @Override
  public void close() {
    logger.detachAppender(events);
  }
}
