package milena.http.console;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/** Fails a console request with an error message for the user. */
public final class HttpFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The cluster has no such thing. */
  static final int NOT_SERVED = 501;

  private final int status;
  private final transient Map<String, Object> body;

  public HttpFailure(int status, String message) {
    this(status, message, Map.of("error", message));
  }

  private HttpFailure(int status, String message, Map<String, Object> body) {
    super(message, null, false, false);
    this.status = status;
    this.body = body;
  }

  /** The page shows the effects in a prompt; a script gets them in the error message. */
  static HttpFailure unconfirmed(List<String> effects) {
    return unconfirmed(effects, "add confirm=true to the URL");
  }

  static HttpFailure unconfirmed(List<String> effects, String remedy) {
    String message =
        String.join(" ", effects) + " Nothing was changed. To proceed, " + remedy + ".";
    return new HttpFailure(409, message, Map.of("error", message, "effects", effects));
  }

  public static HttpFailure notFound(String what) {
    return new HttpFailure(404, what + " doesn't exist, or you may not see it.");
  }

  public static HttpFailure invalid(String message) {
    return new HttpFailure(400, message);
  }

  /** Fails if Kafka's response is an error. */
  static void check(short errorCode, String message) {
    Errors error = Errors.forCode(errorCode);
    if (error != Errors.NONE) {
      throw of(error, message);
    }
  }

  static HttpFailure of(Errors error, String message) {
    String said = message == null || message.isEmpty() ? error.message() : message;
    return new HttpFailure(
        switch (error) {
          case CLUSTER_AUTHORIZATION_FAILED,
              GROUP_AUTHORIZATION_FAILED,
              TOPIC_AUTHORIZATION_FAILED ->
              403;
          case UNKNOWN_TOPIC_OR_PARTITION, GROUP_ID_NOT_FOUND -> 404;
          case SECURITY_DISABLED -> NOT_SERVED;
          case UNKNOWN_SERVER_ERROR, REQUEST_TIMED_OUT, COORDINATOR_LOAD_IN_PROGRESS -> 503;
          default -> 400;
        },
        said);
  }

  Map<String, Object> body() {
    return body;
  }

  int status() {
    return status;
  }
}
