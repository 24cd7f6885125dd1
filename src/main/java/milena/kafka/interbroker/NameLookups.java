package milena.kafka.interbroker;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.DefaultNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Executor;

/**
 * Resolves host names outside the event loops. There, a slow lookup of one broker would stall the
 * fetches from all others, and make this broker look degraded.
 */
final class NameLookups extends AddressResolverGroup<InetSocketAddress> {
  private final Executor blocking;

  NameLookups(Executor blocking) {
    this.blocking = blocking;
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
    return new DefaultNameResolver(loop) {
      @Override
      protected void doResolve(String host, Promise<InetAddress> address) {
        blocking.execute(() -> lookUp(host, address));
      }
    }.asAddressResolver();
  }

  private static void lookUp(String host, Promise<InetAddress> address) {
    try {
      address.trySuccess(InetAddress.getByName(host));
    } catch (UnknownHostException e) {
      address.tryFailure(e);
    }
  }
}
