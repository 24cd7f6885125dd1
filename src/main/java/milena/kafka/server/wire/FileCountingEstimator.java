package milena.kafka.server.wire;

import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;

/**
 * Counts file ranges as unsent bytes of a channel, unlike Netty's own estimator, so that the server
 * stops serving a client that reads no responses.
 */
public final class FileCountingEstimator implements MessageSizeEstimator {
  public static final FileCountingEstimator INSTANCE = new FileCountingEstimator();

  private FileCountingEstimator() {}

  @Override
  public Handle newHandle() {
    Handle buffers = DefaultMessageSizeEstimator.DEFAULT.newHandle();
    return message ->
        message instanceof FileRegion
            ? (int) Math.min(Integer.MAX_VALUE, ((FileRegion) message).count())
            : buffers.size(message);
  }
}
