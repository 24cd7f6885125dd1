package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import ch.qos.logback.classic.BasicConfigurator;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import java.util.ServiceLoader;
import milena.node.logging.LogbackLevels;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Logging in a program that has Logback and no file for it. */
public class LogbackSetupTest extends JUnitSuite {
  @Test
  public void theProgramKeepsItsOwnLinesAndLibrariesStayQuiet() {
    LoggerContext loggers = fallback();
    LogbackSetup.applyInProgram(loggers);
    assertTrue(loggers.getLogger("shop.Main").isInfoEnabled());
    assertFalse(loggers.getLogger("akka.cluster.singleton").isInfoEnabled());
    assertFalse(loggers.getLogger("org.apache.ratis.server").isWarnEnabled());
  }

  @Test
  public void anEmbeddedNodeSetsOnlyUnsetLevelsOfItsLibraries() {
    LoggerContext loggers = fallback();
    loggers.getLogger("akka").setLevel(Level.INFO);
    LogbackSetup.quietNode(loggers);
    assertTrue(loggers.getLogger("shop.Main").isDebugEnabled());
    assertTrue(loggers.getLogger("akka.actor").isInfoEnabled());
    assertFalse(loggers.getLogger("io.netty.buffer").isInfoEnabled());
    assertFalse(loggers.getLogger("milena.node").isDebugEnabled());
  }

  @Test
  public void aConfigurationThatResemblesTheFallbackCountsAsConfigured() {
    assertTrue(LogbackLevels.isUnconfigured(fallback()));
    LoggerContext configured = new LoggerContext();
    configured.getLogger("ROOT").addAppender(fallback().getLogger("ROOT").getAppender("console"));
    assertFalse(LogbackLevels.isUnconfigured(configured));
  }

  @Test
  public void noConfiguratorIsRegistered() {
    assertEquals(0, ServiceLoader.load(Configurator.class).stream().count());
  }

  private static LoggerContext fallback() {
    LoggerContext loggers = new LoggerContext();
    BasicConfigurator fallback = new BasicConfigurator();
    fallback.setContext(loggers);
    fallback.configure(loggers);
    return loggers;
  }
}
