package milena.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.stream.ChunkedInput;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** Represents an HTTP response. */
public record HttpReply(int status, Map<String, String> headers, Body body) {
  private static final String CONTENT_TYPE = "Content-Type";

  /** The body of a response. */
  public sealed interface Body {}

  /** A body that is complete; the server releases it. */
  record Whole(ByteBuf bytes) implements Body {}

  /** A body that is made while the client takes it; the server closes it. */
  record Pieces(ChunkedInput<ByteBuf> source) implements Body {}

  /** Events until the client leaves; the function begins them and returns what stops them. */
  record Events(Function<EventStream, Runnable> begin) implements Body {}

  /** A whole body of this type. */
  public static HttpReply of(int status, String contentType, ByteBuf body) {
    return new HttpReply(status, Map.of(CONTENT_TYPE, contentType), new Whole(body));
  }

  /** A line of plain text. */
  public static HttpReply text(int status, String line) {
    return of(status, "text/plain; charset=utf-8", utf8(line + "\n"));
  }

  /** JSON that is already written. */
  public static HttpReply json(int status, String json) {
    return of(status, "application/json", utf8(json));
  }

  /**
   * A body that is too large to be held in memory.
   *
   * @param source runs on the connection's event loop, and must not block; closed in any case
   */
  public static HttpReply pieces(String contentType, ChunkedInput<ByteBuf> source) {
    return new HttpReply(200, Map.of(CONTENT_TYPE, contentType), new Pieces(source));
  }

  /**
   * Server-sent events.
   *
   * @param begin called on the connection's event loop; what it returns runs once when the client
   *     has left
   */
  public static HttpReply events(Function<EventStream, Runnable> begin) {
    return new HttpReply(
        200,
        Map.of(CONTENT_TYPE, "text/event-stream", "Cache-Control", "no-cache"),
        new Events(begin));
  }

  /** Returns a copy with one more header. */
  public HttpReply with(String header, String value) {
    Map<String, String> all = new LinkedHashMap<>(headers);
    all.put(header, value);
    return new HttpReply(status, all, body);
  }

  private static ByteBuf utf8(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
  }
}
