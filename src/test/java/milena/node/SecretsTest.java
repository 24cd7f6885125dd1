package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.StartFailure;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.node.settings.InitialUsers;
import milena.node.settings.NodeConfig;
import milena.node.settings.Settings;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Passwords don't get into logs with the objects that hold them. */
public class SecretsTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
  private static final String PASSWORD = "listener.name.plaintext.ssl.keystore.password";

  private static void assertHides(Object holder, String name) {
    assertTrue(holder.toString(), holder.toString().contains(name));
    assertFalse(holder.toString(), holder.toString().contains("hush"));
  }

  /** What stands at a wrong place may be a part of a password. */
  @Test
  public void rejectionsDontRepeatTheText() {
    String module = "org.apache.kafka.common.security.plain.PlainLoginModule";
    String users = InitialUsers.SETTING;
    String jaas = "listener.name.plaintext.plain.sasl.jaas.config";
    Map<String, String> wrong =
        Map.of(
            module + " required username=b password=my hush;",
            jaas,
            module + " hush username=b password=hush;",
            jaas,
            module + " required username=b password=hush",
            jaas,
            "SCRAM-SHA-256=[name=a,password=my,hush=x]",
            users,
            "SCRAM-SHA-256=[name=a,password=my,hush]",
            users);
    for (Map.Entry<String, String> each : wrong.entrySet()) {
      Map<String, String> given = new HashMap<>();
      given.put("process.roles", "broker,controller");
      given.put("node.id", "1");
      given.put("controller.quorum.voters", "1@localhost:9093");
      given.put("listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093");
      given.put("controller.listener.names", "CONTROLLER");
      given.put("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
      given.put("sasl.enabled.mechanisms", "PLAIN");
      given.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
      given.put(jaas, module + " required username=b password=c;");
      given.put(each.getValue(), each.getKey());
      List<String> problems = SettingsCheck.of(Settings.of(given)).problems();
      assertEquals(problems.toString(), 1, problems.size());
      assertFalse(problems.toString(), problems.get(0).contains("hush"));
    }
  }

  @Test
  public void rejectionsHaveReferencesInsteadOfTheirValues() throws Exception {
    Path file = Files.writeString(folder.newFile().toPath(), "some=hush\nmore=hush,1");
    for (String name : List.of("num.partitions", "process.roles", "milena.stop-timeout")) {
      String reference =
          "${file:" + file + ":" + (name.equals("process.roles") ? "more}" : "some}");
      Map<String, String> given = new HashMap<>();
      given.put("process.roles", "broker,controller");
      given.put("node.id", "1");
      given.put("controller.quorum.voters", "1@localhost:9093");
      given.put("listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093");
      given.put("controller.listener.names", "CONTROLLER");
      given.put("config.providers", "file");
      given.put("config.providers.file.class", FileConfigProvider.class.getName());
      given.put(name, reference);
      Settings settings = Settings.of(given);
      String problem = SettingsCheck.of(settings).problems().get(0);
      assertTrue(problem, problem.contains(name) && problem.contains(reference));
      assertFalse(problem, problem.contains("hush"));
      StartFailure rejection =
          Assert.assertThrows(StartFailure.class, () -> NodeConfig.of(settings));
      assertFalse(rejection.getMessage(), rejection.getMessage().contains("hush"));
    }
  }

  @Test
  public void textHasNamesWithoutValues() {
    Map<String, String> given = new HashMap<>();
    given.put("process.roles", "broker,controller");
    given.put("node.id", "1");
    given.put("controller.quorum.voters", "1@localhost:9093");
    given.put("listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093");
    given.put("controller.listener.names", "CONTROLLER");
    given.put("ssl.keystore.password", "hush");
    given.put("some.plugin.password", "hush");
    given.put(InitialUsers.SETTING, "SCRAM-SHA-256=[name=a,password=hush]");
    Settings settings = Settings.of(given);
    assertHides(settings, "ssl.keystore.password");
    assertHides(NodeConfig.of(settings), "some.plugin.password");

    ConfigsReplaced event = new ConfigsReplaced(BROKER, Map.of(PASSWORD, "hush"));
    assertHides(event, PASSWORD);
    assertHides(ClusterImage.EMPTY.apply(event), BROKER.toString());
    ConfigChange.Op change = new ConfigChange.Op(PASSWORD, ConfigChange.Kind.SET, "hush");
    assertHides(new ConfigChange(BROKER, false, List.of(change)), PASSWORD);
  }
}
