package milena.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import java.util.List;
import java.util.Map;
import milena.node.logging.LogLine;
import milena.node.logging.LogbackLevels;
import milena.node.logging.QuietOutages;
import org.slf4j.LoggerFactory;

/**
 * Configures the default logging, which writes to standard output and is brief for a healthy node.
 * Reading the same from XML would take a tenth of a start.
 *
 * <p>This class is not registered as a Logback service, because that would affect every application
 * with Milena on its class path. Check {@link LogbackLevels#isUnconfigured} before loading it.
 */
public final class LogbackSetup {
  /** The system property that names a configuration file. */
  static final String FILE_PROPERTY = "logback.configurationFile";

  /** Libraries log only warnings; Milena reports normal events. */
  private static final Map<String, Level> LEVELS =
      Map.ofEntries(
          Map.entry("milena", Level.INFO),
          // Requests that ACLs deny.
          Map.entry("kafka.authorizer.logger", Level.INFO),
          // A stack trace for each client with a wrong token.
          Map.entry(
              "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
              Level.ERROR),
          // The node itself says why it can't start.
          Map.entry(
              "org.apache.kafka.common.security.oauthbearer.internals.secured.ConfigurationUtils",
              Level.ERROR),
          Map.entry("org.apache.kafka.common.config", Level.OFF));

  /** In an application, only these are kept quiet: the other loggers are the application's. */
  private static final List<String> LIBRARIES = List.of("akka", "io.netty", "org.apache.kafka");

  private LogbackSetup() {}

  /** Replaces Logback's fallback. The application's own lines are logged from INFO on. */
  public static void applyInProgram() {
    applyInProgram((LoggerContext) LoggerFactory.getILoggerFactory());
  }

  static synchronized void applyInProgram(LoggerContext loggers) {
    Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
    // Parallel tests may get here twice.
    if (root.detachAppender(LogbackLevels.FALLBACK_APPENDER)) {
      apply(loggers);
      root.setLevel(Level.INFO);
      quietNode(loggers);
    }
  }

  /** Keeps a node's debug output out of Logback's fallback, and changes nothing else. */
  static void quietNode() {
    quietNode((LoggerContext) LoggerFactory.getILoggerFactory());
  }

  static void quietNode(LoggerContext loggers) {
    setLevels(loggers);
    LIBRARIES.forEach(name -> setDefault(loggers.getLogger(name), Level.WARN));
  }

  static void apply(LoggerContext loggers) {
    LogLine line = new LogLine();
    line.setContext(loggers);
    line.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(loggers);
    encoder.setLayout(line);
    encoder.start();
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(loggers);
    appender.setName("stdout");
    appender.setEncoder(encoder);
    appender.start();
    loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
    setLevels(loggers);
  }

  private static void setLevels(LoggerContext loggers) {
    LEVELS.forEach((name, level) -> setDefault(loggers.getLogger(name), level));
    QuietOutages.LOGGERS.forEach(name -> setDefault(loggers.getLogger(name), Level.ERROR));
    LogbackLevels.quietRatis(loggers);
  }

  private static void setDefault(Logger logger, Level level) {
    if (logger.getLevel() == null) {
      logger.setLevel(level);
    }
  }
}
