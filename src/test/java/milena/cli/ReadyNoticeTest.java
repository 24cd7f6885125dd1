package milena.cli;

import static org.junit.Assert.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import milena.testing.Prerequisite;
import milena.testing.Programs;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class ReadyNoticeTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void systemdIsToldInOneDatagram() throws Exception {
    Prerequisite.require("epoll", Epoll.isAvailable());
    String file = folder.getRoot().toPath().resolve("notify").toString();
    assertEquals("READY=1", sentTo(file, file));
    assertEquals("READY=1", sentTo("@" + file, "\0" + file));
    ReadyNotice.send(null);
    ReadyNotice.send(file + "-missing");
  }

  @Test
  @Category(Slow.class)
  public void systemdIsToldWithoutANativeLibrary() throws Exception {
    Prerequisite.require("systemd-notify", Files.exists(Path.of("/usr/bin/systemd-notify")));
    String file = folder.getRoot().toPath().resolve("notify").toString();
    String withoutLibrary = "-Dio.netty.transport.noNative=true";
    ProcessBuilder sender =
        Programs.command(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            withoutLibrary,
            "-cp",
            System.getProperty("java.class.path"),
            Sender.class.getName(),
            file);
    assertEquals("READY=1", receivedAt(file, () -> sender.start().waitFor()));
  }

  /** Sends the notice from a JVM of its own. */
  public static final class Sender {
    private Sender() {}

    public static void main(String[] arguments) {
      ReadyNotice.send(arguments[0]);
    }
  }

  private static String sentTo(String variable, String path) throws Exception {
    return receivedAt(path, Executors.callable(() -> ReadyNotice.send(variable)));
  }

  private static String receivedAt(String path, Callable<?> sending) throws Exception {
    CompletableFuture<String> received = new CompletableFuture<>();
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try {
      new Bootstrap()
          .group(loop)
          .channel(EpollDomainDatagramChannel.class)
          .handler(
              new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                @Override
                protected void channelRead0(ChannelHandlerContext at, DomainDatagramPacket packet) {
                  received.complete(packet.content().toString(StandardCharsets.UTF_8));
                }
              })
          .bind(new DomainSocketAddress(path))
          .sync();
      sending.call();
      return received.get(1, TimeUnit.MINUTES);
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
