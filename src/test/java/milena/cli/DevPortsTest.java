package milena.cli;

import static milena.node.settings.HttpSettings.ANY_PORT_IF_TAKEN;
import static milena.node.settings.HttpSettings.LISTENER;
import static org.junit.Assert.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.cli.client.UsageError;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class DevPortsTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private static Map<String, String> ofThirdNode(int kafkaPort, Map<String, String> given) {
    return DevPorts.of(
            DevPorts.Service.CONSOLE, given, 3, port -> DevCluster.usesPort(3, kafkaPort, port))
        .settingsOf(3);
  }

  @Test
  public void theDefaultPortsGiveWay() {
    assertEquals(
        Map.of(LISTENER, "127.0.0.1:9406", ANY_PORT_IF_TAKEN, "true"), ofThirdNode(9092, Map.of()));
    assertEquals("127.0.0.1:0", ofThirdNode(9302, Map.of()).get(LISTENER));
  }

  @Test
  public void aNamedPortIsCountedUp() throws Exception {
    assertEquals(
        Map.of(LISTENER, "localhost:82"), ofThirdNode(9092, Map.of(LISTENER, "localhost:80")));
    assertEquals(
        Map.of(LISTENER, "127.0.0.1:0"), ofThirdNode(9092, Map.of(LISTENER, "127.0.0.1:0")));
    Assert.assertThrows(
        UsageError.class, () -> ofThirdNode(9092, Map.of(LISTENER, "127.0.0.1:65534")));
    Path conf = folder.getRoot().toPath().resolve("application.conf");
    Files.write(conf, List.of(LISTENER + " = \"127.0.0.1:7000\""));
    assertEquals(
        Map.of(LISTENER, "127.0.0.1:7002"),
        ofThirdNode(9092, Map.of("milena.application-conf", conf.toString())));
  }

  @Test
  public void theRegistryStartsAt8081AndGivesWay() {
    assertEquals(
        Map.of("milena.rest.listener", "127.0.0.1:8083", "milena.rest.any-port-if-taken", "true"),
        DevPorts.of(DevPorts.Service.REGISTRY, Map.of(), 3, port -> false).settingsOf(3));
  }

  @Test
  public void anEmptyValueTurnsItOff() {
    assertEquals(Map.of(), ofThirdNode(9092, Map.of(LISTENER, "")));
  }
}
