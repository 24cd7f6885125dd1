package milena.it.project;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.it.fixture.Await;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.testing.Extended;
import milena.testing.Programs;
import org.junit.BeforeClass;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The example that bridges MQTT devices, with a real mosquitto. */
@Category(Extended.Examples.class)
public class DevicesExampleIT extends JUnitSuite {
  private static final String RUN = TestBroker.PROJECT.resolve("examples/run").toString();
  private static final Pattern ADDRESSES =
      Pattern.compile("Mosquitto is at 127.0.0.1:(\\d+) and Milena at (\\S+),");

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @BeforeClass
  public static void mosquittoIsInstalled() {
    Installed.requireFor(
        "mosquitto", "sh", "-c", "PATH=$PATH:/usr/sbin:/usr/local/sbin; command -v mosquitto");
  }

  @Test
  public void nothingIsLostWhenBothSidesRestart() {
    StockTool.run("", List.of(RUN, "devices"))
        .printed("All 300 readings and 300 commands have arrived.");
  }

  @Test
  public void yourOwnClientsTalkThroughTheBridge() throws IOException {
    Installed.requireFor("mosquitto-clients", "sh", "-c", "command -v mosquitto_pub");
    Installed.require("kcat", "-V");
    Path output = folder.newFile().toPath();
    Process example =
        Programs.command(RUN, "devices", "--stay")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    ProcessHandle mosquitto;
    try {
      Await.until(
          "the example prints its addresses",
          () -> !example.isAlive() || ADDRESSES.matcher(Files.readString(output)).find());
      Matcher addresses = ADDRESSES.matcher(Files.readString(output));
      assertTrue(Files.readString(output), addresses.find());
      mosquitto = example.children().findFirst().orElseThrow();
      String device = " -h 127.0.0.1 -p " + addresses.group(1) + " -q 1";
      String kcat = "kcat -b " + addresses.group(2);

      run("", "mosquitto_pub" + device + " -t readings/7/temperature -m 21.5");
      assertEquals("readings/7/temperature=21.5\n", run("", kcat + " -C -t readings -K= -c 1"));

      // The device subscribes and leaves. Its session keeps the command.
      String subscribe = "mosquitto_sub" + device + " -c -i seven -t commands/# -v";
      run("", subscribe + " -E");
      run("no key\ncommands/+=wildcard\ncommands/7=stop\n", kcat + " -P -t commands -K=");
      assertEquals("commands/7 stop\n", run("", subscribe + " -C 1"));
      assertTrue(Files.readString(output).contains("Skipped the command at offset 1"));
    } finally {
      example.destroy();
      Await.until("the example ends", () -> !example.isAlive());
    }
    assertFalse("mosquitto has outlived the example", mosquitto.isAlive());
  }

  private static String run(String input, String command) {
    return StockTool.run(input, List.of(command.split(" "))).succeeded();
  }
}
