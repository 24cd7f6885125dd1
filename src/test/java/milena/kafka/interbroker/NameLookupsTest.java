package milena.kafka.interbroker;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class NameLookupsTest extends JUnitSuite {
  @Test
  public void theEventLoopDoesNotWaitForALookup() {
    List<Runnable> blocking = new ArrayList<>();
    Future<InetSocketAddress> address =
        new NameLookups(blocking::add)
            .newResolver(ImmediateEventExecutor.INSTANCE)
            .resolve(InetSocketAddress.createUnresolved("localhost", 9092));
    assertFalse(address.isDone());
    blocking.forEach(Runnable::run);
    assertTrue(address.getNow().getAddress().isLoopbackAddress());
  }
}
