package milena.streams;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A source's settings from HOCON and properties. */
public class ConsumerSettingsTest extends JUnitSuite {
  private static ConsumerSettings<String, String> from(String section) {
    return ConsumerSettings.create(
        ConfigFactory.parseString(section), new StringDeserializer(), new StringDeserializer());
  }

  @Test
  public void milenasSectionFallsBackToAlpakkas() {
    Config config =
        ConfigFactory.parseString(
            """
            akka.actor.provider = local
            akka.kafka.consumer {
              stop-timeout = 2s
              commit-timeout = 3s
              connection-checker { enable = true, max-retries = 7 }
              kafka-clients { group.id = old, auto.offset.reset = earliest }
            }
            milena.streams.consumer { commit-timeout = 4s, kafka-clients.group.id = new }
            """);
    ActorSystem system = ActorSystem.create("settings", ConfigFactory.load(config));
    try {
      ConsumerSettings<String, String> settings =
          ConsumerSettings.create(system, new StringDeserializer(), new StringDeserializer());
      assertEquals(Duration.ofSeconds(2), settings.stopTimeout());
      assertEquals(Duration.ofSeconds(4), settings.commitTimeout());
      assertEquals("new", settings.getProperty("group.id"));
      assertEquals("earliest", settings.getProperty("auto.offset.reset"));
      assertEquals(
          ConnectionCheckerSettings.create(7, Duration.ofSeconds(15), 2),
          settings.connectionCheckerSettings());
    } finally {
      system.terminate();
    }
  }

  @Test
  public void aChangeLeavesTheOriginalAsItWas() {
    ConsumerSettings<String, String> original = from("");
    original.withClientId("other").withStopTimeout(Duration.ZERO);
    assertNull(original.getProperty("client.id"));
    assertEquals(Duration.ofSeconds(30), original.stopTimeout());
  }

  @Test
  public void whatCannotBeHonouredIsRejectedByName() {
    Map.of(
            "group.protocol", "share",
            "auto.offset.reset", "by_duration:PT1H",
            "isolation.level", "serializable",
            "check.crcs", "yes",
            "session.timeout.ms", "-1")
        .forEach(
            (name, value) -> {
              ConfigException rejected =
                  Assert.assertThrows(
                      ConfigException.class, () -> from("").withProperty(name, value));
              assertTrue(rejected.getMessage(), rejected.getMessage().contains(name));
            });
    Assert.assertThrows(ConfigException.class, () -> from("offset-reset-protection.enable = true"));
  }

  @Test
  public void tuningAndUnknownPropertiesAreAccepted() {
    Map<String, String> properties =
        Map.of("max.poll.records", "1", "group.protocol", "CLASSIC", "schema.registry.url", "x");
    assertEquals(properties, from("").withProperties(properties).properties());
  }

  @Test
  public void aDeserializerMustBePassedOrNamed() {
    Assert.assertThrows(
        IllegalArgumentException.class,
        () -> ConsumerSettings.create(ConfigFactory.empty(), Optional.empty(), Optional.empty()));
  }
}
