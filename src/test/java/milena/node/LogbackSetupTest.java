package milena.node;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Logging in a program that has Logback and no file for it. */
public class LogbackSetupTest extends JUnitSuite {
  @Test
  public void theProgramKeepsItsOwnLinesAndLibrariesStayQuiet() {
    LoggerContext loggers = new LoggerContext();
    LogbackSetup.applyInProgram(loggers);
    assertTrue(loggers.getLogger("shop.Main").isInfoEnabled());
    assertFalse(loggers.getLogger("akka.cluster.singleton").isInfoEnabled());
    assertFalse(loggers.getLogger("org.apache.ratis.server").isWarnEnabled());
  }
}
