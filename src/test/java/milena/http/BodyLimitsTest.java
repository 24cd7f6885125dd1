package milena.http;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The bodies of all connections share one memory limit. */
public class BodyLimitsTest extends JUnitSuite {
  private static final int LARGE_BYTES = BodyLimits.SMALL_BYTES + 1;

  private final AtomicLong totalBytes = new AtomicLong();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(new BodyLimits(totalBytes, HttpProfile.MONITORING));

  @Test
  public void aRequestCountsUntilItsResponse() {
    assertTrue(receive(LARGE_BYTES));
    assertEquals(LARGE_BYTES, totalBytes.get());
    assertEquals(200, respond(LARGE_BYTES));
    assertEquals(0, totalBytes.get());
  }

  @Test
  public void atTheLimitOnlySmallBodiesPass() {
    totalBytes.set(BodyLimits.TOTAL_BYTES_MAX + 1);
    assertTrue(receive(100));
    assertEquals(200, respond(100));
    assertEquals(503, respond(LARGE_BYTES));
    assertFalse(receive(LARGE_BYTES));
    assertEquals(503, status());
    assertFalse(channel.isOpen());
    assertEquals(BodyLimits.TOTAL_BYTES_MAX + 1, totalBytes.get());
  }

  private boolean receive(int bytes) {
    channel.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytes])));
    return channel.releaseInbound();
  }

  private int respond(int bytes) {
    channel.writeOutbound(
        HttpConnection.response(HttpReply.text(200, ""), Unpooled.wrappedBuffer(new byte[bytes])));
    return status();
  }

  private int status() {
    return channel.<FullHttpResponse>readOutbound().status().code();
  }
}
