package milena.tiering.store;

import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.common.threads.Threads;

/**
 * Supplies the body of one PUT. The JDK has no write timeout, so this class closes the connection
 * when the server stops reading. Time spent producing the content doesn't count.
 */
final class S3Upload implements AutoCloseable {
  /** Records when the SDK took its last buffer of content, while it hasn't asked for the next. */
  private record Sending(HttpURLConnection connection, long sinceNanos) {}

  private final ObjectStore.Content content;
  private final S3Connections connections;
  private final List<ContentStream> attempts = new ArrayList<>();
  private volatile Sending sending;
  private volatile boolean isClosed;
  private volatile Sending cut;

  S3Upload(ObjectStore.Content content, S3Connections connections) {
    this.content = content;
    this.connections = connections;
    watch();
  }

  /** The content from its beginning, for one attempt. */
  InputStream open() {
    sending = null;
    ContentStream stream =
        new ContentStream(content) {
          @Override
          public int read(byte[] into, int offset, int length) {
            sending = null;
            int count = super.read(into, offset, length);
            sending =
                connections.current().map(to -> new Sending(to, System.nanoTime())).orElse(null);
            return count;
          }
        };
    attempts.add(stream);
    return stream;
  }

  private void watch() {
    if (isClosed) {
      return;
    }
    long limitNanos = connections.silence().toNanos();
    Sending seen = sending;
    if (seen != null && seen != cut && System.nanoTime() - seen.sinceNanos() > limitNanos) {
      cut = seen;
      // Closing may wait for a read, and the timer's thread is the whole JVM's.
      Threads.start("milena-s3-cut", seen.connection()::disconnect);
    }
    CompletableFuture.delayedExecutor(limitNanos / 4, TimeUnit.NANOSECONDS, Runnable::run)
        .execute(this::watch);
  }

  /**
   * Turns the SDK's error about a closed socket into a timeout, if this class closed the socket.
   */
  RuntimeException explain(RuntimeException failure) {
    return cut != null && cut == sending
        ? new UncheckedIOException(new SocketTimeoutException("Write timed out"))
        : failure;
  }

  @Override
  public void close() {
    isClosed = true;
    attempts.forEach(ContentStream::close);
  }
}
