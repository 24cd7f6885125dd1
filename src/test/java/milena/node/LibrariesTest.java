package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import io.netty.util.Version;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LibrariesTest extends JUnitSuite {
  @Test
  public void theVersionsNamedAreThoseOfTheBuild() {
    assertEquals(Libraries.kafka(), Libraries.KAFKA);
    assertEquals(Version.class.getPackage().getImplementationVersion(), Libraries.NETTY);
    Libraries.require();
  }

  /** The versions in three releases of Spring Boot, and one mixed set. */
  @Test
  public void othersAreNamedBeforeTheyFail() {
    for (String[] others :
        new String[][] {
          {"3.9.1", "4.1.128.Final"},
          {"4.1.1", "4.2.7.Final"},
          {"4.4.0", "4.2.20.Final"},
          {"4.3.1", "4.1.128.Final"}
        }) {
      CannotStart refused =
          Assert.assertThrows(CannotStart.class, () -> Libraries.require(others[0], others[1]));
      assertTrue(refused.getMessage(), refused.getMessage().contains("chosen " + others[0]));
      assertTrue(refused.getMessage(), refused.getMessage().contains("netty.version"));
      assertTrue(refused.getMessage(), refused.getMessage().contains("milena-test"));
    }
    Libraries.require("4.3.2", "4.2.7.Final");
    Libraries.require(null, null);
  }
}
