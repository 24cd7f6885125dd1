package milena.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.node.logging.LogLine;
import milena.node.logging.LogbackLevels;
import milena.node.logging.QuietOutages;
import org.slf4j.Logger;

/**
 * Configures the default logging, which writes to standard output and is brief for a healthy node.
 * Logback finds this class as a service. Reading the same from XML would take a tenth of a start.
 *
 * <p>A file in {@code -Dlogback.configurationFile} takes precedence, as does the {@code
 * logback.xml} of an embedding application. An application without one sees its own lines from INFO
 * on.
 */
@ConfiguratorRank(ConfiguratorRank.FALLBACK)
public final class LogbackSetup extends ContextAwareBase implements Configurator {
  /** The system property that names a configuration file. */
  static final String FILE_PROPERTY = "logback.configurationFile";

  /** Libraries log only warnings; Milena reports normal events. */
  private static final Map<String, Level> LEVELS =
      Map.ofEntries(
          Map.entry(Logger.ROOT_LOGGER_NAME, Level.WARN),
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

  /** For Logback. */
  public LogbackSetup() {}

  @Override
  public ExecutionStatus configure(LoggerContext loggers) {
    if (System.getProperty(FILE_PROPERTY) != null || hasOtherSetup()) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    applyInProgram(loggers);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  static void applyInProgram(LoggerContext loggers) {
    apply(loggers);
    loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
    LIBRARIES.forEach(name -> loggers.getLogger(name).setLevel(Level.WARN));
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
    LEVELS.forEach((name, level) -> loggers.getLogger(name).setLevel(level));
    QuietOutages.LOGGERS.forEach(name -> loggers.getLogger(name).setLevel(Level.ERROR));
    LogbackLevels.quietRatis(loggers);
  }

  /** Whether the class path has a configuration file; that of bin/milena has none. */
  private static boolean hasOtherSetup() {
    ClassLoader loader = LogbackSetup.class.getClassLoader();
    return System.getProperty("milena.home") == null
        && Stream.of("logback-test.xml", "logback.xml")
            .anyMatch(name -> loader.getResource(name) != null);
  }
}
