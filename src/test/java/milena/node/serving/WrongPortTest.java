package milena.node.serving;

import static org.junit.Assert.assertEquals;

import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.ExtendedActorSystem;
import akka.actor.setup.ActorSystemSetup;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import milena.kafka.server.KafkaServer;
import milena.node.network.KafkaListeners;
import milena.node.settings.NodeConfig;
import milena.node.settings.Settings;
import milena.streams.MilenaClient;
import milena.streams.link.MemberTls;
import milena.testing.TestKeys;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

@SuppressWarnings("deprecation") // MilenaClient must keep working
public class WrongPortTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aMemberThatDialsTheKafkaPortIsToldSo() {
    Map<String, String> settings =
        Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "controller.quorum.voters", "1@127.0.0.1:9093",
            "controller.listener.names", "CONTROLLER",
            "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:9093");
    try (KafkaServer server =
        KafkaListeners.bind(
            NodeConfig.of(Settings.of(settings)).broker(),
            BrokerWiring.announced(false),
            new CompletableFuture<>(),
            new CompletableFuture<>())) {
      rejects(
          server.addresses().get("PLAINTEXT").getPort(),
          " is the port for Kafka clients. Name the controllers' port, as in"
              + " controller.quorum.voters");
    }
  }

  @Test
  public void aMemberWithoutTlsIsToldThatItNeedsIt() {
    Path files = folder.getRoot().toPath();
    TestKeys keys = TestKeys.make(files.resolve("own.p12"), "CN=node");
    Map<String, String> tls =
        Map.of(
            "ssl.keystore.type",
            "PKCS12",
            "ssl.keystore.location",
            keys.file().toString(),
            "ssl.keystore.password",
            TestKeys.PASSWORD,
            "ssl.truststore.type",
            "PKCS12",
            "ssl.truststore.location",
            TestKeys.trust(files.resolve("all.p12"), keys).toString(),
            "ssl.truststore.password",
            TestKeys.PASSWORD);
    Map<String, Object> remoting =
        Map.of(
            "akka.actor.provider", "remote",
            "akka.remote.artery.transport", "tls-tcp",
            "akka.remote.artery.canonical.hostname", "127.0.0.1",
            "akka.remote.artery.canonical.port", 0);
    ActorSystem node =
        ActorSystem.create(
            "milena",
            ActorSystemSetup.create(
                BootstrapSetup.create(
                    ConfigFactory.parseMap(remoting)
                        .withFallback(ConfigFactory.defaultReference())
                        .resolve()),
                MemberTls.setup(tls, List.of("127.0.0.1"))));
    try {
      rejects(
          (Integer) ((ExtendedActorSystem) node).provider().getDefaultAddress().port().get(),
          " uses TLS. If it is a controllers' port, give this program a certificate with"
              + " MilenaClient.builder().tls(...)");
    } finally {
      node.terminate();
    }
  }

  private static void rejects(int port, String because) {
    String address = "127.0.0.1:" + port;
    IllegalStateException rejection =
        Assert.assertThrows(IllegalStateException.class, () -> MilenaClient.join(address));
    assertEquals(address + because, rejection.getMessage());
  }
}
