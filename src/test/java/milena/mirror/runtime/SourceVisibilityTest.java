package milena.mirror.runtime;

import static org.junit.Assert.assertEquals;

import java.util.stream.Collectors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class SourceVisibilityTest extends JUnitSuite {
  @Test
  public void aPatternNeedsOnlyTheGrantsOfItsNamesAndPrefixes() {
    assertEquals("*", grantsFor(".*"));
    assertEquals("shop-*", grantsFor("shop-.*"));
    assertEquals("shop.* eu.orders audit", grantsFor("shop\\..+|eu.orders|^audit$"));
    assertEquals("orders audit*", grantsFor("(orders|audit\\d)"));
    assertEquals("shop-* order*", grantsFor("shop-(a|(b|c))[|x]|orders?"));
    assertEquals("*", grantsFor("(?i)shop.*"));
    assertEquals("", grantsFor(""));
  }

  private static String grantsFor(String pattern) {
    return SourceVisibility.probesOf(pattern)
        .map(name -> name.replace("milena-mirror-probe", "*"))
        .collect(Collectors.joining(" "));
  }
}
