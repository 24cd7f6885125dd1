package milena.schemas.core.format;

/**
 * A record's key or value does not match its schema. The message names the field and the reason.
 * Validation never quotes the data, because its messages reach logs and the console.
 */
public final class InvalidPayload extends RuntimeException {

  private final String path;

  public InvalidPayload(String reason) {
    this("", reason);
  }

  private InvalidPayload(String path, String reason) {
    // A producer can cause one for each record, so a stack trace would be too expensive.
    super(reason, null, false, false);
    this.path = path;
  }

  /** Returns this failure as seen from the value that contains the given field or index. */
  public InvalidPayload within(Object field) {
    return new InvalidPayload("/" + field + path, super.getMessage());
  }

  @Override
  public String getMessage() {
    return path.isEmpty() ? super.getMessage() : "field " + path + ": " + super.getMessage();
  }
}
