package milena.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Represents a complete HTTP request.
 *
 * @param method such as GET; a HEAD request arrives as GET
 * @param path decoded, without the query
 * @param rawPath as the client sent it
 * @param query each parameter's values
 * @param headers by names in any case
 * @param body at most {@link HttpServer#MAX_BODY_BYTES}
 */
public record HttpRequest(
    String method,
    String path,
    String rawPath,
    Map<String, List<String>> query,
    HttpHeaders headers,
    byte[] body,
    Peer peer) {

  /**
   * @throws IllegalArgumentException when the path or the query can't be decoded
   */
  static HttpRequest of(String method, String uri, HttpHeaders headers, byte[] body, Peer peer) {
    QueryStringDecoder decoder = new QueryStringDecoder(uri);
    return new HttpRequest(
        method, decoder.path(), decoder.rawPath(), decoder.parameters(), headers, body, peer);
  }

  /**
   * Splits the path before decoding it, so a segment may contain a slash. Ignores a final slash.
   */
  public List<String> segments() {
    return Stream.of(rawPath.split("/"))
        .skip(1)
        .map(segment -> new QueryStringDecoder(segment).path())
        .toList();
  }

  /** Whether a query parameter is {@code true}. */
  public boolean flag(String name) {
    return parameter(name).filter("true"::equals).isPresent();
  }

  /** The first value of a query parameter. */
  public Optional<String> parameter(String name) {
    return Optional.ofNullable(query.get(name)).map(values -> values.get(0));
  }
}
