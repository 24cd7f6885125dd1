package milena.streams.parity;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Collects the warnings and errors of both libraries instead of printing them. */
public final class ClientLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final List<Logger> loggers =
      Stream.of("org.apache.kafka.clients", "milena.streams")
          .map(name -> (Logger) LoggerFactory.getLogger(name))
          .toList();
  private final Set<String> lines = ConcurrentHashMap.newKeySet();

  public ClientLog() {
    start();
    for (Logger each : loggers) {
      each.setLevel(Level.WARN);
      each.setAdditive(false);
      each.addAppender(this);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    lines.add(event.getFormattedMessage());
  }

  public boolean hasLineWith(String one, String other) {
    return lines.stream().anyMatch(line -> line.contains(one) && line.contains(other));
  }

  @Override
  public void close() {
    for (Logger each : loggers) {
      each.detachAppender(this);
      each.setAdditive(true);
      each.setLevel(null);
    }
  }
}
