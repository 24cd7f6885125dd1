package milena.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects a logger's lines from INFO up, in all nodes of this JVM, until it is closed. */
public final class LogLines implements AutoCloseable {
  private final Logger logger;
  private final Level before;
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();

  public LogLines(Class<?> source) {
    this(source.getName());
  }

  public LogLines(String loggerName) {
    logger = (Logger) LoggerFactory.getLogger(loggerName);
    before = logger.getLevel();
    logger.setLevel(Level.INFO);
    events.start();
    logger.addAppender(events);
  }

  public List<String> all() {
    synchronized (events) { // as its own appends are
      return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
  }

  public List<String> containing(String words) {
    return all().stream().filter(line -> line.contains(words)).toList();
  }

  /** The level of the last line with these words; null if there is none. */
  public Level levelOfLast(String words) {
    synchronized (events) {
      return events.list.stream()
          .filter(event -> event.getFormattedMessage().contains(words))
          .map(ILoggingEvent::getLevel)
          .reduce(null, (earlier, later) -> later);
    }
  }

  @Override
  public void close() {
    logger.detachAppender(events);
    logger.setLevel(before);
  }
}
