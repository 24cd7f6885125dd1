package milena.kafka.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import milena.kafka.api.ApiSpec;
import milena.kafka.server.limits.Logins;
import milena.kafka.server.limits.LongNames;
import milena.kafka.server.wire.RequestReader;
import milena.kafka.server.wire.ResponseEncoder;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Represents a request of a client that is authenticating.
 *
 * @param api null for a token without a header
 * @param clientId null if the client sent none
 * @param message null if the version is unknown
 */
record LoginRequest(
    ApiKeys api, short version, int correlationId, String clientId, ApiMessage message) {

  /**
   * Reads a request with a header.
   *
   * @throws RuntimeException when it is malformed or too large
   */
  static LoginRequest read(ApiKeys api, ByteBuf frame) {
    short version = frame.getShort(frame.readerIndex() + 2);
    int correlationId = frame.getInt(frame.readerIndex() + 4);
    if (!api.isVersionSupported(version)) {
      return new LoginRequest(api, version, correlationId, null, null);
    }
    ApiSpec spec = ApiSpec.of(api);
    RequestReader reader = new RequestReader(frame.nioBuffer(), Logins.BYTES_MAX);
    RequestHeaderData header = reader.header(spec, version);
    ApiMessage message = api.messageType.newRequest();
    message.read(reader, version);
    if (reader.hasLongText()) {
      LongNames.check(spec, message);
    }
    return new LoginRequest(api, version, correlationId, header.clientId(), message);
  }

  /** Reads a token without a header. */
  static LoginRequest bareToken(ByteBuf frame) {
    byte[] token = new byte[frame.readableBytes()];
    frame.readBytes(token);
    return new LoginRequest(
        null, (short) 0, 0, null, new SaslAuthenticateRequestData().setAuthBytes(token));
  }

  /** Writes the response in the form of the request. */
  void respond(ChannelHandlerContext ctx, ApiMessage response) {
    respond(ctx, response, version);
  }

  void respond(ChannelHandlerContext ctx, ApiMessage response, short inVersion) {
    if (api == null) {
      byte[] token = ((SaslAuthenticateResponseData) response).authBytes();
      if (token != null) {
        ByteBuf frame = ctx.alloc().buffer(Integer.BYTES + token.length);
        ctx.writeAndFlush(frame.writeInt(token.length).writeBytes(token), ctx.voidPromise());
      }
    } else {
      ResponseEncoder.write(
          ctx, ctx.alloc(), api, inVersion, correlationId, response, Logins.BYTES_MAX);
      ctx.flush();
    }
  }

  /** Without the message, which may hold a password. */
  @Override
  public String toString() {
    return api + " version " + version;
  }
}
