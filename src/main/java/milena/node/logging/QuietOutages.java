package milena.node.logging;

import akka.actor.ActorSystem;
import akka.event.EventStream;
import akka.event.LoggingFilter;
import akka.event.slf4j.Slf4jLoggingFilter;
import java.util.Set;

/**
 * This internal logging filter drops Akka's warnings about nodes that are down or slow, which
 * Milena reports itself. The test kit's nodes use it, because a test often has a logging setup of
 * its own, such as Spring Boot's.
 */
public final class QuietOutages implements LoggingFilter {
  /** The setting that names a node's filter. */
  public static final String SETTING = "milena.akka.logging-filter";

  /** The loggers of those warnings. */
  public static final Set<String> LOGGERS =
      Set.of(
          // The controller logs which nodes are silent or dead.
          "akka.cluster.Cluster",
          "akka.remote.artery.Association",
          "akka.remote.artery.ArteryTransport",
          // This logger warns of each failed connection.
          "akka.stream.Materializer",
          // The node itself logs what a start waits for.
          "akka.cluster.sharding.ShardRegion");

  /**
   * This logger warns after a node's own pause, which is worth knowing unless a test has ordered
   * it.
   */
  private static final String HEARTBEATS = "akka.cluster.ClusterHeartbeat";

  private final Slf4jLoggingFilter usual;

  /** For Akka. */
  public QuietOutages(ActorSystem.Settings settings, EventStream events) {
    this.usual = new Slf4jLoggingFilter(settings, events);
  }

  @Override
  public boolean isErrorEnabled(Class<?> logClass, String logSource) {
    return usual.isErrorEnabled(logClass, logSource);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource) {
    String logger = logClass.getName();
    return !LOGGERS.contains(logger)
        && !logger.equals(HEARTBEATS)
        && usual.isWarningEnabled(logClass, logSource);
  }

  @Override
  public boolean isInfoEnabled(Class<?> logClass, String logSource) {
    return usual.isInfoEnabled(logClass, logSource);
  }

  @Override
  public boolean isDebugEnabled(Class<?> logClass, String logSource) {
    return usual.isDebugEnabled(logClass, logSource);
  }
}
