package milena.broker.membership;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Utils;

/**
 * Connects to a node's port, which works even if the process is busy or paused. It asks the kernel
 * for the result at growing intervals, so a silent machine holds no thread.
 *
 * @param blocking resolves host names
 */
public record PortProbe(Executor blocking) {
  private static final long TIMEOUT_MS = 500;
  private static final long INTERVAL_MAX_MS = 50;

  /** False also if the machine doesn't respond. */
  public CompletionStage<Boolean> isRefused(String host, int port) {
    CompletableFuture<Boolean> finding = new CompletableFuture<>();
    blocking.execute(
        () -> {
          try {
            SocketChannel channel = SocketChannel.open();
            finding.thenRun(() -> Utils.closeQuietly(channel, "probe"));
            channel.configureBlocking(false);
            channel.connect(new InetSocketAddress(host, port));
            poll(channel, 0, finding);
          } catch (IOException | UnresolvedAddressException e) {
            finding.complete(isRefusal(e));
          }
        });
    return finding;
  }

  private static void poll(
      SocketChannel channel, long waitedMs, CompletableFuture<Boolean> finding) {
    try {
      if (channel.finishConnect() || waitedMs >= TIMEOUT_MS) {
        finding.complete(false);
      } else {
        long pauseMs = Math.min(waitedMs + 1, INTERVAL_MAX_MS);
        CompletableFuture.delayedExecutor(pauseMs, TimeUnit.MILLISECONDS, Runnable::run)
            .execute(() -> poll(channel, waitedMs + pauseMs, finding));
      }
    } catch (IOException e) {
      finding.complete(isRefusal(e));
    }
  }

  private static boolean isRefusal(Exception failure) {
    // The JDK's only other cause for this type is the kernel's timeout, which is far beyond ours.
    return failure instanceof ConnectException;
  }
}
