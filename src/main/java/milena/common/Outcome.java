package milena.common;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Holds the result of a request or of one item: a Kafka error code and an optional message. */
public record Outcome(short errorCode, String message) {

  public static final Outcome SUCCESS = new Outcome(Errors.NONE.code(), null);

  /** A failure with the error's default message. */
  public static Outcome of(Errors error) {
    return error == Errors.NONE ? SUCCESS : new Outcome(error.code(), error.message());
  }

  public static Outcome of(Errors error, String message) {
    return new Outcome(error.code(), message);
  }

  /** The failure that Kafka's exception stands for. */
  public static Outcome of(ApiException failure) {
    return of(Errors.forException(failure), failure.getMessage());
  }

  public boolean ok() {
    return errorCode == Errors.NONE.code();
  }

  public Errors toError() {
    return Errors.forCode(errorCode);
  }

  /** Throws Kafka's exception for a failure. */
  public void requireOk() {
    if (!ok()) {
      throw toError().exception(message);
    }
  }
}
