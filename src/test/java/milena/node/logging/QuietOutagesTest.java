package milena.node.logging;

import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The filter names internal classes of Akka, which an upgrade could rename. */
public class QuietOutagesTest extends JUnitSuite {
  @Test
  public void everyFilteredLoggerIsAClassOfAkka() throws ClassNotFoundException {
    for (String logger : QuietOutages.LOGGERS) {
      Class.forName(logger, false, getClass().getClassLoader());
    }
  }
}
