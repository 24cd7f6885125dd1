package milena.node.settings;

import static org.junit.Assert.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.Map;
import milena.common.config.BrokerConfig;
import milena.testing.CombinedNode;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.LoggerFactory;

public class SettingsWarningsTest extends JUnitSuite {

  /** Kafka's tools show no warnings about settings, so the log does. */
  @Test
  public void theLogTellsOnceWhatAChangeDoesNotDo() {
    BrokerConfig node = CombinedNode.config();
    SettingsWarnings remarks = new SettingsWarnings();
    Logger logger = (Logger) LoggerFactory.getLogger("milena.node");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    Level before = logger.getLevel();
    logger.setLevel(Level.INFO);
    try {
      remarks.tell(node.withDynamic(Map.of(), Map.of()));
      Map<String, String> changed = Map.of("num.io.threads", "9", "max.connection", "5");
      remarks.tell(node.withDynamic(changed, Map.of()));
      remarks.tell(node.withDynamic(changed, Map.of("log.retention.ms", "5")));
    } finally {
      logger.detachAppender(log);
      logger.setLevel(before);
    }
    assertEquals(
        List.of(
            "max.connection is unknown and ignored. Did you mean" + " max.connections?",
            "num.io.threads is accepted and has no effect: threads follow from the number"
                + " of cores."),
        log.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
  }
}
