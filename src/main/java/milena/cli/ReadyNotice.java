package milena.cli;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd that the node is ready, if it runs as a service of {@code Type=notify}. The JDK
 * can't send datagrams on Unix sockets. Netty can on x86-64 and arm64; other platforms use {@code
 * systemd-notify}.
 */
final class ReadyNotice {
  private static final Logger LOG = LoggerFactory.getLogger(ReadyNotice.class);

  private ReadyNotice() {}

  /**
   * @param socket the value of {@code NOTIFY_SOCKET}, or null
   */
  static void send(String socket) {
    if (socket == null) {
      return;
    }
    try {
      if (Epoll.isAvailable()) {
        // An @ stands for the zero byte of an abstract socket.
        write("READY=1", socket.startsWith("@") ? "\0" + socket.substring(1) : socket);
      } else {
        runSystemdNotify(socket);
      }
    } catch (Exception | LinkageError e) {
      LOG.warn("Can't notify systemd that the node is ready: {}", e.toString());
    }
  }

  /** The unit needs {@code NotifyAccess=all} for this, since the notice comes from a child. */
  private static void runSystemdNotify(String socket) throws IOException, InterruptedException {
    ProcessBuilder command =
        new ProcessBuilder("systemd-notify", "--ready").redirectErrorStream(true);
    command.environment().put("NOTIFY_SOCKET", socket);
    Process process = command.start();
    String said = process.inputReader().lines().collect(Collectors.joining(" "));
    if (process.waitFor() != 0) {
      throw new IOException("systemd-notify failed: " + said);
    }
  }

  private static void write(String text, String path) {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try {
      Channel channel =
          new Bootstrap()
              .group(loop)
              .channel(EpollDomainDatagramChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(new DomainSocketAddress(path))
              .syncUninterruptibly()
              .channel();
      channel
          .writeAndFlush(ByteBufUtil.writeUtf8(UnpooledByteBufAllocator.DEFAULT, text))
          .syncUninterruptibly();
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
