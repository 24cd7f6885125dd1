package milena.streams;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class StreamLibrariesTest extends JUnitSuite {
  @Test
  public void supportedAndUnknownVersionsPassSilently() {
    for (String kafka : List.of("4.3.0", "4.4.1", "8.3.0-ccs", "unknown")) {
      for (String akka : List.of("2.6.21", "2.7.0", "2.8.8")) {
        assertEquals(List.of(), StreamLibraries.check(kafka, akka, Assert::fail));
      }
    }
  }

  @Test
  public void olderVersionsFailWithTheVersionToPin() {
    for (String kafka : List.of("3.3.2", "4.2.0", "7.9.0-ccs", "8.0.0-ce")) {
      List<String> errors = StreamLibraries.check(kafka, "2.5.32", Assert::fail);
      assertContains(errors.get(0), kafka + ". Pin org.apache.kafka:kafka-clients:4.4.0");
      assertContains(errors.get(1), "2.5.32. Pin com.typesafe.akka:akka-bom_2.13:2.6.21");
    }
  }

  @Test
  public void untestedVersionsOnlyWarn() {
    List<String> warnings = new ArrayList<>();
    assertEquals(List.of(), StreamLibraries.check("4.10.0", "2.10.1", warnings::add));
    assertEquals(List.of(), StreamLibraries.check("4.4.0", "2.6.19", warnings::add));
    assertContains(warnings.get(0), "choose 4.4.0");
    assertContains(warnings.get(1), "choose 2.8.5");
    assertContains(warnings.get(2), "choose 2.6.21");
  }

  private static void assertContains(String message, String part) {
    assertTrue(message, message.contains(part));
  }
}
