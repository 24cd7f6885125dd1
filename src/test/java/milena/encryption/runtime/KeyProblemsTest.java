package milena.encryption.runtime;

import static milena.common.config.LogConfig.ENCRYPTION_KEY;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.config.BrokerConfig;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig.Flag;
import milena.metadata.Images;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** When a broker that has started without its keys holds up a rolling restart. */
public class KeyProblemsTest extends JUnitSuite {
  private static final String SHOP = "shop = " + TestKeys.base64(1) + "\n";
  private static final ClusterImage IMAGE =
      Images.brokers(1).applyAll(List.of(Flag.ENCRYPTION.event()));
  private static final BrokerConfig SETTINGS =
      BrokerConfig.parse(
              Map.of(
                  "process.roles",
                  "broker,controller",
                  "node.id",
                  "1",
                  "listeners",
                  "PLAINTEXT://:9092,CONTROLLER://:9093",
                  "controller.listener.names",
                  "CONTROLLER",
                  "controller.quorum.voters",
                  "1@localhost:9093",
                  ENCRYPTION_KEY,
                  "shop"))
          .config();

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aDamagedFileThatCostsAKeyKeepsTheBrokerFromBeingReady() throws IOException {
    assertTrue(obstacle("").orElseThrow().contains("it has no keys"));
    assertTrue(obstacle(SHOP.substring(0, 20)).orElseThrow().contains("line 1 is wrong"));
    assertEquals(Optional.empty(), obstacle(SHOP + "nonsense"));
  }

  private Optional<String> obstacle(String keyFile) throws IOException {
    Path file = Files.writeString(folder.newFile().toPath(), keyFile);
    KeyFileReader.Version version = new KeyFileReader(file).read().orElseThrow();
    Keyring ring = new Keyring();
    ring.take(version.file());
    KeyProblems problems = new KeyProblems(Optional.of(file), ring, new HashMap<>(), 1);
    problems.onRead(version);
    return problems.review(IMAGE, SETTINGS, 0).obstacle();
  }
}
