package milena.node.logging;

import ch.qos.logback.classic.BasicConfigurator;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.kafka.api.admin.config.LogLevels;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Reads and sets the levels of Logback's loggers, which all nodes in a JVM share. With another
 * logging library there are none.
 */
public final class LogbackLevels implements LogLevels {
  /**
   * Loggers of Ratis that report harmless errors: an early request to a voter, an internal restart,
   * or two nodes with one id in this JVM. The last one reports unwritten votes, which Milena logs
   * itself.
   */
  private static final List<String> SELF_HEALING =
      List.of(
          "org.apache.ratis.server.RaftServer$Division",
          "org.apache.ratis.util.LifeCycle",
          "org.apache.ratis.util.JmxRegister",
          "org.apache.ratis.server.impl.LeaderElection");

  /** Logback adds this appender when it finds no configuration. */
  public static final String FALLBACK_APPENDER = "console";

  private final LoggerContext loggers;

  private LogbackLevels(LoggerContext loggers) {
    this.loggers = loggers;
  }

  public static LogLevels ofThisProcess() {
    ILoggerFactory factory = LoggerFactory.getILoggerFactory();
    return isLogback(factory) ? new LogbackLevels((LoggerContext) factory) : LogLevels.NONE;
  }

  /** Compares names, since Logback may be missing. */
  private static boolean isLogback(ILoggerFactory factory) {
    return factory.getClass().getName().equals("ch.qos.logback.classic.LoggerContext");
  }

  /** Whether Logback has found no configuration, and so logs everything from DEBUG on. */
  public static boolean isUnconfigured() {
    ILoggerFactory factory = LoggerFactory.getILoggerFactory();
    return isLogback(factory) && isUnconfigured((LoggerContext) factory);
  }

  public static boolean isUnconfigured(LoggerContext loggers) {
    Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
    return root.getLevel() == Level.DEBUG
        && root.getAppender(FALLBACK_APPENDER) != null
        && loggers.getStatusManager().getCopyOfStatusList().stream()
            .anyMatch(status -> status.getOrigin() instanceof BasicConfigurator);
  }

  /** Silences Ratis's settings and recovered errors, unless the application has set its level. */
  public static void quietRatis() {
    ILoggerFactory factory = LoggerFactory.getILoggerFactory();
    if (isLogback(factory)) {
      quietRatis((LoggerContext) factory);
    }
  }

  public static void quietRatis(LoggerContext loggers) {
    Logger ratis = loggers.getLogger("org.apache.ratis");
    if (ratis.getLevel() == null) {
      if (!ratis.getEffectiveLevel().isGreaterOrEqual(Level.ERROR)) {
        ratis.setLevel(Level.ERROR);
      }
      SELF_HEALING.forEach(name -> loggers.getLogger(name).setLevel(Level.OFF));
    }
  }

  @Override
  public Map<String, String> levels() {
    Map<String, String> levels = new HashMap<>();
    for (Logger logger : loggers.getLoggerList()) {
      levels.put(name(logger), logger.getEffectiveLevel().toString());
    }
    return levels;
  }

  private static String name(Logger logger) {
    return logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
  }

  @Override
  public void set(String logger, String level) {
    // Logback has no level above ERROR.
    find(logger).setLevel(level.equals("FATAL") ? Level.ERROR : Level.toLevel(level));
  }

  @Override
  public void unset(String logger) {
    find(logger).setLevel(null);
  }

  private Logger find(String name) {
    return loggers.getLogger(name.equals(ROOT) ? Logger.ROOT_LOGGER_NAME : name);
  }
}
