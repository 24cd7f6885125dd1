package milena.kafka.server.limits;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import milena.common.Problems;
import milena.kafka.authentication.ClaimedUser;
import milena.testing.LogLines;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class FailingClientsTest extends JUnitSuite {
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();
  private static final String LOGIN = "its authentication failed";

  private final LogLines log = new LogLines(Problems.class);
  private final Problems problems = new Problems(1);
  private long nanos;
  private final FailingClients clients = new FailingClients(() -> nanos);

  @After
  public void closeLog() {
    log.close();
  }

  private void pass(long seconds) {
    nanos += TimeUnit.SECONDS.toNanos(seconds);
    clients.report(problems);
  }

  @Test
  public void rejectedRequestsCountOnlyWhenThereAreMany() {
    String reason = "it lacks the permission WRITE on the topic orders";
    for (int i = 0; i < FailingClients.DENIALS; i++) {
      pass(1);
      assertEquals(List.of(), problems.all());
      clients.addDenial("ann", HERE, reason);
    }
    pass(1);
    String text = problems.all().get(0).text();
    assertTrue(text, text.contains("ann at 127.0.0.1 has failed 20 times on node 1: " + reason));
  }

  @Test
  public void anHourOfWrongPasswordsTakesAFewLines() {
    int news = 0;
    for (int second = 0; second < 3_600; second++) {
      news += clients.add("ann", HERE, LOGIN) ? 1 : 0;
      pass(1);
    }
    assertEquals(1, news);
    assertEquals(log.all().toString(), 8, log.all().size());
    String text = problems.all().get(0).text();
    assertTrue(text, text.contains("ann at 127.0.0.1 has failed 3600 times on node 1: " + LOGIN));

    pass(FailingClients.QUIET_S);
    assertEquals(List.of(), problems.all());
    assertEquals(1, log.containing("no longer fails, after 3600 times").size());
  }

  @Test
  public void aMistypedPasswordIsNoProblem() {
    for (int day = 0; day < 10; day++) {
      assertTrue(clients.add("ann", HERE, LOGIN));
      pass(FailingClients.QUIET_S);
    }
    assertEquals(List.of(), log.all());
  }

  @Test
  public void aClientThatGuessesNamesIsOneProblem() {
    int news = 0;
    for (int name = 0; name < 10_000; name++) {
      news += clients.add("user" + name, HERE, LOGIN) ? 1 : 0;
    }
    pass(1);
    assertEquals(FailingClients.KINDS_MAX, news);
    assertEquals(1, problems.all().size());
  }

  @Test
  public void manyAddressesLeaveRoomOnTheBoard() throws UnknownHostException {
    for (int each = 0; each < 10_000; each++) {
      InetAddress address =
          InetAddress.getByAddress(new byte[] {10, 0, (byte) (each >> 8), (byte) each});
      for (int time = 0; time < FailingClients.FAILURES; time++) {
        clients.add("ann", address, LOGIN);
      }
    }
    pass(1);
    assertEquals(FailingClients.SHOWN_MAX, problems.all().size());
  }

  @Test
  public void aLoginNamesItsUserButNeverItsPassword() {
    assertEquals("ann", claimed("PLAIN", "\0ann\0sesame"));
    assertEquals("a,b", claimed("SCRAM-SHA-512", "n,,n=a=2Cb,r=nonce"));
    assertNull(claimed("PLAIN", "ann\0sesame"));
    assertNull(claimed("OAUTHBEARER", "n,,n=token,r=x"));
  }

  private static String claimed(String mechanism, String token) {
    return ClaimedUser.of(mechanism, token.getBytes(StandardCharsets.UTF_8));
  }
}
