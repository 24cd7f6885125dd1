package milena.node.network;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLHandshakeException;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.QuorumConfig.Address;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class RefusedLinksTest extends JUnitSuite {
  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

  @After
  public void stop() {
    loop.shutdownNow();
  }

  @Test
  public void aStrangerAtTheControllerPortIsOnlyAFailingClient() {
    Problems problems = new Problems(1);
    RefusedLinks links = new RefusedLinks(problems, "NODES", () -> "add User:own to super.users");
    for (int i = 0; i < 3; i++) {
      links.keptOut(InetAddress.getLoopbackAddress(), "its login failed", loop);
    }
    assertEquals(List.of(Problem.Kind.CLIENT), problems.all().stream().map(Problem::kind).toList());
  }

  @Test
  public void aCertificateAlertNamesTheSettingsOfThePeer() {
    for (String alert : List.of("bad_certificate", "certificate_required", "unknown_ca")) {
      Problems problems = new Problems(1);
      Throwable failure = new SSLHandshakeException("Received fatal alert: " + alert);
      new RefusedLinks(problems, "NODES", () -> "add User:own to super.users")
          .dialled(new Address("peer", 9093), new CompletionException(failure), loop);
      String report = problems.all().toString();
      assertTrue(report, report.contains("listener.name.nodes.ssl.truststore.location"));
      assertTrue(report, report.contains("super.users"));
    }
  }
}
