package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;
import milena.kafka.api.admin.config.LogLevels;
import milena.node.logging.LogbackLevels;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.LoggerFactory;

public class LogbackLevelsTest extends JUnitSuite {
  private static final String PARENT = "milena.node.LogbackLevelsTest";
  private static final String CHILD = PARENT + ".child";

  @Test
  public void aLoggerFollowsItsParentUntilItIsSet() {
    LoggerFactory.getLogger(CHILD);
    LogLevels levels = LogbackLevels.ofThisProcess();
    levels.set(PARENT, "WARN");
    assertEquals("WARN", levels.levels().get(CHILD));
    levels.set(CHILD, "FATAL");
    assertEquals("ERROR", levels.levels().get(CHILD));
    levels.unset(CHILD);
    assertEquals("WARN", levels.levels().get(CHILD));
    levels.unset(PARENT);
    assertEquals(levels.levels().get(LogLevels.ROOT), levels.levels().get(CHILD));
  }

  @Test
  public void whatRatisRepairsItselfIsNoError() {
    LoggerContext loggers = new LoggerContext();
    LogbackSetup.apply(loggers);
    for (String name :
        List.of("server.RaftServer$Division", "util.LifeCycle", "util.JmxRegister")) {
      assertFalse(loggers.getLogger("org.apache.ratis." + name).isErrorEnabled());
    }
    assertTrue(loggers.getLogger("org.apache.ratis.server.Other").isErrorEnabled());
  }

  /** As in a program with its own logback.xml. */
  @Test
  public void ratisListsItsSettingsOnlyWhenAsked() {
    LoggerContext loggers = new LoggerContext();
    loggers.getLogger(LogLevels.ROOT).setLevel(Level.INFO);
    LogbackLevels.quietRatis(loggers);
    String settings = "org.apache.ratis.server.RaftServerConfigKeys";
    assertFalse(loggers.getLogger(settings).isInfoEnabled());
    loggers.getLogger("org.apache.ratis").setLevel(Level.INFO);
    LogbackLevels.quietRatis(loggers);
    assertTrue(loggers.getLogger(settings).isInfoEnabled());
  }
}
