package milena.schemas.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import milena.http.HttpReply;
import milena.http.login.Rejection;
import milena.schemas.core.RegistryError;

/** Builds responses with the registry's media type. */
public final class RegistryResponses {
  static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";

  private RegistryResponses() {}

  /**
   * @param code an HTTP status, or a code of five digits that begins with one
   */
  public static HttpReply error(int code, String message) {
    return error(new RegistryError(code, message));
  }

  static HttpReply error(RegistryError error) {
    JsonNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("error_code", error.code())
            .put("message", error.getMessage());
    HttpReply response = of(error.status(), body.toString());
    return error.status() == 401
        ? response.with("WWW-Authenticate", Rejection.CHALLENGE)
        : response;
  }

  /** A successful response; the body consists of collections, JSON trees and plain values. */
  static HttpReply json(Object body) {
    return text(JsonNodeFactory.instance.pojoNode(body).toString());
  }

  static HttpReply text(String body) {
    return of(200, body);
  }

  private static HttpReply of(int status, String body) {
    return HttpReply.of(
        status, MEDIA_TYPE, Unpooled.wrappedBuffer(body.getBytes(StandardCharsets.UTF_8)));
  }
}
