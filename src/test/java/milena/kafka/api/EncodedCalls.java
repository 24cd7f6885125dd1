package milena.kafka.api;

import static org.junit.Assert.assertNotNull;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/** Calls handlers with messages that were encoded and decoded in a version. */
public final class EncodedCalls {
  private EncodedCalls() {}

  /**
   * Waits for the answer.
   *
   * @param response an empty message, which is filled and returned
   */
  public static <Q extends ApiMessage, S extends ApiMessage> S call(
      ApiHandler<Q> handler, int apiVersion, Q request, S response) {
    short version = (short) apiVersion;
    try {
      ByteBuffer requested = MessageUtil.toByteBufferAccessor(request, version).buffer();
      @SuppressWarnings("unchecked")
      Q read = (Q) request.getClass().getDeclaredConstructor().newInstance();
      read.read(new ByteBufferAccessor(requested), version);
      ApiMessage reply =
          handler
              .handle(RequestContexts.version(version), read)
              .toCompletableFuture()
              .get(30, TimeUnit.SECONDS);
      assertNotNull(reply);
      ByteBuffer responded = MessageUtil.toByteBufferAccessor(reply, version).buffer();
      response.read(new ByteBufferAccessor(responded), version);
      return response;
    } catch (Exception e) {
      throw new AssertionError(ApiKeys.forId(request.apiKey()) + " version " + version, e);
    }
  }
}
