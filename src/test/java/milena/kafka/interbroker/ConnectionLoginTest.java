package milena.kafka.interbroker;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import milena.kafka.api.ImageBox;
import milena.kafka.authentication.ListenerSettings;
import milena.kafka.authentication.SecureListener;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ConnectionLoginTest extends JUnitSuite {
  @Test
  public void aBrokerLogsInAgainBeforeItsLoginExpires() {
    AtomicLong nowNanos = new AtomicLong();
    List<ApiMessage> sent = new ArrayList<>();
    ConnectionLogin login =
        new ConnectionLogin(
            new SecureListener(
                    new ListenerSettings(null, null).of("SASL_PLAINTEXT"),
                    true,
                    CompletableFuture.completedFuture(new ImageBox()))
                .client(),
            "127.0.0.1",
            Runnable::run,
            (request, version) -> {
              sent.add(request);
              return CompletableFuture.completedFuture(
                  request instanceof SaslHandshakeRequestData
                      ? new SaslHandshakeResponseData()
                      : new SaslAuthenticateResponseData().setSessionLifetimeMs(1000));
            },
            nowNanos::get);
    for (int[] turn : new int[][] {{0, 2}, {800, 2}, {900, 4}, {1700, 4}, {1800, 6}}) {
      nowNanos.set(TimeUnit.MILLISECONDS.toNanos(turn[0]));
      login.ready().toCompletableFuture().join();
      assertEquals(turn[1], sent.size());
    }
  }
}
