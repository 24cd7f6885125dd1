package milena.client.network;

import static org.junit.Assert.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class NetworkLoopTest extends JUnitSuite {
  @Test
  public void callsSayThatTheThreadRanOutOfMemory() {
    NetworkLoop<NetworkLoop.Routes> loop = new NetworkLoop<>(KafkaException::new) {};
    loop.execute(
        () -> {
          throw new OutOfMemoryError("Java heap space");
        });
    CompletableFuture<Object> call = loop.submit(routes -> new CompletableFuture<>());
    loop.start("network-loop-test", () -> {});
    try {
      String message = Assert.assertThrows(ExecutionException.class, call::get).getMessage();
      assertTrue(message, message.contains("OutOfMemoryError: Java heap space"));
    } finally {
      loop.close();
    }
  }
}
