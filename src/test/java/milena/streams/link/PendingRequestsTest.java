package milena.streams.link;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.util.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import milena.streams.link.StreamMessage.Response;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** How pending requests to other brokers end. */
public class PendingRequestsTest extends JUnitSuite {
  private static final long DEADLINE = ms(5_000);
  private static final ByteString BYTES = ByteString.fromString("it");

  private final PendingRequests outstanding = new PendingRequests();

  private static long ms(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }

  private static Class<?> causeOf(CompletableFuture<ByteString> failed) {
    return Assert.assertThrows(CompletionException.class, failed::join).getCause().getClass();
  }

  private Response respond(long id) {
    return new Response(id, 0, 1, BYTES);
  }

  @Test
  public void responsesCompleteTheirRequests() {
    CompletableFuture<ByteString> first = new CompletableFuture<>();
    CompletableFuture<ByteString> second = new CompletableFuture<>();
    outstanding.add(1, DEADLINE, first);
    long id = outstanding.add(1, DEADLINE, second);
    outstanding.arrived(respond(id));
    assertEquals(BYTES, second.join());
    assertFalse(first.isDone());
    assertFalse(outstanding.isEmpty());
  }

  @Test
  public void lateResponsesAreIgnored() {
    CompletableFuture<ByteString> requested = new CompletableFuture<>();
    long id = outstanding.add(1, DEADLINE, requested);
    outstanding.failLate(ms(4_999));
    assertFalse(requested.isDone());
    outstanding.failLate(ms(5_001));
    outstanding.arrived(respond(id));
    assertEquals(TimeoutException.class, causeOf(requested));
    assertTrue(outstanding.isEmpty());
  }

  @Test
  public void requestsToALostBrokerFailAtOnce() {
    CompletableFuture<ByteString> ofLost = new CompletableFuture<>();
    CompletableFuture<ByteString> ofOther = new CompletableFuture<>();
    outstanding.add(1, DEADLINE, ofLost);
    outstanding.add(2, DEADLINE, ofOther);
    outstanding.failAllOf(broker -> broker == 1);
    assertEquals(DisconnectException.class, causeOf(ofLost));
    assertFalse(ofOther.isDone());
  }

  @Test
  public void requestsFailWhenTheLinkEnds() {
    PendingResponses open = new PendingResponses();
    CompletableFuture<ByteString> responded = open.next();
    CompletableFuture<ByteString> before = open.next();
    responded.complete(BYTES);
    open.close();
    assertEquals(BYTES, responded.join());
    assertEquals(DisconnectException.class, causeOf(before));
    assertEquals(DisconnectException.class, causeOf(open.next()));
  }
}
