package milena.cli;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The package, installed by dpkg into a folder. A script stands for systemd. */
@Category(Slow.class)
public class DebianPackageIT extends JUnitSuite {
  /** Keeps the unit's state in files, and notes each start and stop. */
  private static final String SYSTEMCTL =
      """
      cd "$DPKG_ROOT/run/systemd"
      stop() { [ ! -e active ] || { rm active; echo stop >>log; }; }
      start() { [ -e active ] || { touch active; echo start >>log; }; }
      case $1 in
        is-enabled) [ -e enabled ] ;;
        start | stop) $1 ;;
        restart) stop; start ;;
        try-restart) [ ! -e active ] || { stop; start; } ;;
      esac""";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path root;
  private Path settings;
  private Path current;

  @Before
  public void makeSystem() throws Exception {
    Prerequisite.require(
        "root, dpkg and systemd-sysusers",
        System.getProperty("user.name").equals("root")
            && Files.exists(Path.of("/usr/bin/dpkg"))
            && Files.exists(Path.of("/usr/bin/systemd-sysusers")));
    root = folder.newFolder("root").toPath();
    settings = root.resolve("etc/milena/server.properties");
    current = Shell.built("", "milena_*.deb");
    for (String each : List.of("var/lib/dpkg", "run/systemd/system", "etc")) {
      Files.createDirectories(root.resolve(each));
    }
    Shell.script(root.resolve("fake/systemctl"), SYSTEMCTL);
  }

  @Test
  public void isInstalledUpgradedAndPurged() throws Exception {
    dpkg("--install", current);
    assertEquals("a new node waits for its settings", List.of(), unit());
    assertIsPrivate();
    String unit = Files.readString(root.resolve("usr/lib/systemd/system/milena.service"));
    assertTrue(unit.contains("\nUMask=0027\n") && unit.contains("\nStateDirectoryMode=0750\n"));

    Path conf = settings.resolveSibling("application.conf");
    assertEquals(Files.readString(Path.of("application.conf")), Files.readString(conf));

    Files.writeString(settings, "node.id=7\n");
    Files.writeString(conf, "akka.loglevel = INFO\n");
    Files.createFile(root.resolve("run/systemd/active")); // started by hand, not enabled
    dpkg("--unpack", current);
    assertEquals("the node serves while files are unpacked", List.of(), unit());
    dpkg("--configure", "milena");
    assertEquals(List.of("stop", "start"), unit());
    assertEquals("node.id=7\n", Files.readString(settings));
    assertEquals("akka.loglevel = INFO\n", Files.readString(conf));

    Files.createDirectories(root.resolve("var/cache/milena/milena"));
    Files.createFile(root.resolve("opt/milena/milena-17-1.jsa"));
    Path data = Files.createFile(root.resolve("var/lib/milena/records"));
    dpkg("--purge", "milena");
    assertEquals(List.of("stop"), unit());
    for (String gone : List.of("var/cache/milena", "etc/milena", "opt/milena")) {
      assertFalse(gone, Files.exists(root.resolve(gone)));
    }
    assertTrue(Files.exists(data));
  }

  @Test
  public void theFirstPackageIsUpgradedWithoutARequest() throws Exception {
    dpkg("--install", firstPackage());
    Files.writeString(settings, "node.id=7\n");
    Files.createFile(root.resolve("run/systemd/enabled"));
    Files.createFile(root.resolve("run/systemd/active"));

    Path cut = Files.copy(current, root.resolve("cut.deb"));
    Shell.run(Map.of(), "truncate", "--size=1M", cut);
    Assert.assertThrows(AssertionError.class, () -> dpkg("--install", cut));
    assertEquals("a failed upgrade", List.of("stop", "start"), unit());

    dpkg("--install", current);
    assertEquals(List.of("stop", "start"), unit());
    assertEquals("node.id=7\n", Files.readString(settings));
    assertIsPrivate();
  }

  /** Like that of 0.2, it owns the settings and stops the node before an upgrade. */
  private Path firstPackage() throws Exception {
    Path files = folder.newFolder("first").toPath();
    Shell.script(files.resolve("DEBIAN/prerm"), "systemctl stop milena");
    Files.writeString(files.resolve("DEBIAN/conffiles"), "/etc/milena/server.properties\n");
    Files.writeString(
        files.resolve("DEBIAN/control"),
        "Package: milena\nVersion: 0.0\nArchitecture: all\nMaintainer: m\nDescription: d\n");
    Files.createDirectories(files.resolve("etc/milena"));
    Files.writeString(files.resolve("etc/milena/server.properties"), "node.id=1\n");
    Path first = root.resolve("first.deb");
    Shell.run(Map.of(), "dpkg-deb", "--build", files, first);
    return first;
  }

  private void assertIsPrivate() throws Exception {
    String[] milena =
        Shell.run(Map.of(), "grep", "^milena:", root.resolve("etc/passwd")).split(":");
    assertEquals(
        "640 0:%2$s\n750 %1$s:%2$s\n".formatted(milena[2], milena[3]),
        Shell.run(Map.of(), "stat", "-c", "%a %u:%g", settings, root.resolve("var/lib/milena")));
  }

  /** Standard input is closed, so dpkg fails if it asks a question. */
  private void dpkg(String action, Object what) throws Exception {
    Shell.run(
        Map.of("PATH", root.resolve("fake") + ":/usr/sbin:/sbin:" + System.getenv("PATH")),
        "dpkg",
        "--root=" + root,
        "--log=" + root.resolve("dpkg.log"),
        "--force-script-chrootless,depends,unsafe-io",
        action,
        what);
  }

  /** What has happened to the unit since the last call. */
  private List<String> unit() throws Exception {
    Path log = root.resolve("run/systemd/log");
    List<String> lines = Files.exists(log) ? Files.readAllLines(log) : List.of();
    Files.deleteIfExists(log);
    return lines;
  }
}
