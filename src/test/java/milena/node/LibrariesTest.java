package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.util.Version;
import java.io.File;
import java.util.List;
import milena.common.KafkaLibrary;
import milena.common.LibraryVersions;
import milena.testing.OldestKafka;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class LibrariesTest extends JUnitSuite {
  @Test
  public void theVersionsNamedAreThoseOfTheBuild() {
    assertEquals(KafkaLibrary.VERSION, LibraryVersions.KAFKA);
    assertEquals(Version.class.getPackage().getImplementationVersion(), Libraries.NETTY);
    for (File jar : OldestKafka.jars()) {
      assertTrue(
          jar.getName(), jar.getName().endsWith("-" + LibraryVersions.OLDEST_KAFKA + ".jar"));
    }
    assertEquals(akka.Version.current(), LibraryVersions.AKKA);
    assertEquals(new ObjectMapper().version().toString(), Libraries.JACKSON);
    Libraries.require();
  }

  /** The versions in three releases of Spring Boot, and one mixed set. */
  @Test
  public void othersAreNamedBeforeTheyFail() {
    for (String[] others :
        new String[][] {
          {"3.9.1", "4.1.128.Final"},
          {"4.1.1", "4.2.7.Final"},
          {"4.2.0", "4.2.20.Final"},
          {"4.3.1", "4.1.128.Final"}
        }) {
      CannotStart rejected =
          Assert.assertThrows(CannotStart.class, () -> Libraries.require(others[0], others[1]));
      assertTrue(rejected.getMessage(), rejected.getMessage().contains("chosen " + others[0]));
      assertTrue(rejected.getMessage(), rejected.getMessage().contains("4.4.0 or 4.3.1"));
      assertTrue(rejected.getMessage(), rejected.getMessage().contains("netty.version"));
      assertTrue(rejected.getMessage(), rejected.getMessage().contains("milena-test"));
    }
  }

  @Test
  public void aNewerMinorVersionIsRejected() {
    for (String kafka : List.of("4.5.0", "4.10.0", "5.0.0-SNAPSHOT", "8.5.0-ccs")) {
      String message =
          Assert.assertThrows(CannotStart.class, () -> Libraries.require(kafka, null)).getMessage();
      assertTrue(message, message.contains("chosen " + kafka));
      assertTrue(message, message.contains("Pin org.apache.kafka:kafka-clients:4.4.0"));
    }
  }

  @Test
  public void bothMinorVersionsStart() {
    for (String kafka : List.of("4.3.0", "4.3.2", "4.4.0", "4.4.9", "8.4.0-ccs")) {
      Libraries.require(kafka, "4.2.7.Final");
    }
    Libraries.require(KafkaLibrary.UNKNOWN, null);
  }

  @Test
  public void onlyAkka26AndOlderAreRejected() {
    Assert.assertThrows(CannotStart.class, () -> Libraries.requireAkka("2.6.21"));
    List.of("2.7.0", "2.8.0", "2.10.1").forEach(Libraries::requireAkka);
  }
}
