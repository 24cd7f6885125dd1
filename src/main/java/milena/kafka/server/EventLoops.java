package milena.kafka.server;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import milena.broker.dispatch.LoopHost;
import milena.common.Platform;

/**
 * Creates event loops that also run actors (see {@link milena.broker.dispatch}), and names their
 * channel types: epoll where Netty supports it, else Java's NIO.
 */
public final class EventLoops {
  private EventLoops() {}

  /** A group of event loops, whose threads start when first used. */
  public static EventLoopGroup group(int loops, String threadName) {
    IoHandlerFactory io = hasEpoll() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    return new MultiThreadIoEventLoopGroup(loops, new DefaultThreadFactory(threadName), io) {
      @Override
      protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... args) {
        return new ActorLoop(this, executor, factory);
      }
    };
  }

  /** The type of channels that accept connections. */
  public static Class<? extends ServerChannel> serverChannel() {
    return hasEpoll() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** The type of channels that connect. */
  public static Class<? extends SocketChannel> channel() {
    return hasEpoll() ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  private static boolean hasEpoll() {
    return Platform.current().isLinux() && Epoll.isAvailable();
  }

  private static final class ActorLoop extends SingleThreadIoEventLoop {
    ActorLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory io) {
      super(parent, executor, io);
    }

    @Override
    protected void run() {
      LoopHost.enter(this);
      super.run();
    }
  }
}
