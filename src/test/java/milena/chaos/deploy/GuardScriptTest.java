package milena.chaos.deploy;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.testing.Slow;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Runs the preStop hook of pod 2 of three controllers, with a simulated clock and network. */
@Category(Slow.class)
public class GuardScriptTest extends JUnitSuite {
  private static final int MAX_WAIT_SECONDS = 200;

  /** Shell functions take the place of the programs. A test redefines the last four. */
  private static final String HEALTHY =
      """
      clock=0
      trap 'echo $clock' EXIT
      sleep() { clock=$((clock + $1)); }
      date() { echo $clock; }
      hostname() { echo a-2; }
      during() { [ $clock -ge $1 ] && [ $clock -lt $2 ]; }
      wget() {
        for url; do :; done
        case $url in
          *permanently=true) echo 'no: it is a controller'; return 8 ;;
          */stoppable*) node; return ;;
          http://a-guard.ns.svc:9404/*) dns && echo 'Connecting to it... connected.' >&2; return ;;
        esac
        code=$(api "$url")
        [ -n "$code" ] || return 4
        case $1 in -*S*) echo "  HTTP/1.1 $code Text" >&2 ;; esac
        [ "$code" = 200 ] || return 8
        echo "  \\"replicas\\": $(replicas),"
      }
      KUBERNETES_SERVICE_PORT=443
      api() { echo 200; }
      dns() { true; }
      replicas() { echo 3; }
      node() { echo yes; }
      """;

  private static final String REMOVED = "replicas() { echo 1; }";
  private static final String NEEDED = "node() { echo 'no: the quorum needs it'; }";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path token;
  private Path log;

  @Before
  public void mountTheToken() throws IOException {
    token = Files.writeString(folder.newFile("token").toPath(), "secret");
    log = folder.newFile().toPath();
  }

  @Test
  public void aSparePodStopsAndARemovedControllerDoesNot() throws IOException {
    assertStopsSoonAfter(0);
    assertStopsSoonAfter(MAX_WAIT_SECONDS, REMOVED);
    assertStopsSoonAfter(0, NEEDED, "replicas() { echo 0; }");
  }

  @Test
  public void aLateFirstResponseIsAwaited() throws IOException {
    assertStopsSoonAfter(MAX_WAIT_SECONDS, REMOVED, "api() { during 0 60 || echo 200; }");
    assertStopsSoonAfter(60, "api() { during 0 60 && echo 503 || echo 200; }");
  }

  @Test
  public void anOutageOfTheApiServerAndDnsEndsNoWait() throws IOException {
    assertStopsSoonAfter(
        MAX_WAIT_SECONDS, REMOVED, "api() { during 10 180 || echo 200; }", "dns() { false; }");
  }

  @Test
  public void aPodThatNeverReachesTheApiServerSaysSoAndRestarts() throws IOException {
    assertStopsSoonAfter(120, "api() { :; }");
    assertTrue(Files.readString(log), Files.readString(log).contains("assumes that it restarts"));
  }

  @Test
  public void deletingTheGuardEndsTheWait() throws IOException {
    assertStopsSoonAfter(20, NEEDED, "api() { during 0 20 && echo 200 || echo 404; }");
    // An uninstallation also revokes the token.
    assertStopsSoonAfter(
        48, NEEDED, "api() { during 0 20 && echo 200 || echo 401; }", "dns() { during 0 20; }");
  }

  @Test
  public void withoutATokenOnlyALongDnsFailureEndsTheWait() throws IOException {
    Files.delete(token);
    assertStopsSoonAfter(0);
    assertStopsSoonAfter(MAX_WAIT_SECONDS, NEEDED, "dns() { ! during 50 60; }");
    assertStopsSoonAfter(78, NEEDED, "dns() { during 0 50; }");
  }

  /** A pod that has overtaken this one shows as down only after some seconds. */
  @Test
  public void aShortPermissionIsNotEnough() throws IOException {
    assertStopsSoonAfter(MAX_WAIT_SECONDS, "node() { during 10 14 && echo yes || echo 'no: x'; }");
  }

  private void assertStopsSoonAfter(int seconds, String... changes) throws IOException {
    String guard =
        Files.readString(HelmChart.DIRECTORY.resolve("guard.sh"))
            .replace("/etc/milena/guard", token.getParent().toString())
            .replace("/proc/1/fd/1", ">" + log);
    String script = HEALTHY + String.join("\n", changes) + "\n" + guard;
    String stopped =
        Command.of("sh", "-c", script, "guard.sh")
            .run("ns", "a-guard", 9404, "app=a", 0, MAX_WAIT_SECONDS);
    assertEquals(seconds + 5, Double.parseDouble(stopped), 5);
  }
}
