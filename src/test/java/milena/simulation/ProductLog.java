package milena.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/** Sends a world's log lines to its trace, and notices the exceptions that a replica only logs. */
final class ProductLog extends TurboFilter implements AutoCloseable {
  private static final LoggerContext CONTEXT = (LoggerContext) LoggerFactory.getILoggerFactory();

  private final Thread thread = Thread.currentThread();
  private final ReplicationWorld world;
  private Throwable unexpected;

  ProductLog(ReplicationWorld world) {
    this.world = world;
    CONTEXT.addTurboFilter(this);
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String format, Object[] values, Throwable error) {
    if (Thread.currentThread() != thread) {
      return FilterReply.NEUTRAL;
    }
    Throwable cause = error != null ? error : MessageFormatter.getThrowableCandidate(values);
    if (cause != null && !(cause instanceof IOException)) {
      unexpected = cause;
    }
    if (ReplicationWorld.TRACING) {
      world.trace("%s %s", level, MessageFormatter.arrayFormat(format, values).getMessage());
    }
    return FilterReply.DENY;
  }

  void check() {
    if (unexpected instanceof Violation violation) {
      throw violation;
    }
    if (unexpected != null) {
      throw new AssertionError("A replica failed: " + unexpected, unexpected);
    }
  }

  @Override
  public void close() {
    CONTEXT.getTurboFilterList().remove(this);
  }
}
