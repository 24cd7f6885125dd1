package milena.schemas.core.format;

import java.io.Writer;

/** Collects a decoded record. Long field names can make it vastly larger than its payload. */
public final class LimitedWriter extends Writer {

  private static final int MAX_CHARS = 16 << 20;

  private final StringBuilder text = new StringBuilder();

  @Override
  public void write(char[] chars, int offset, int length) {
    if (length > MAX_CHARS - text.length()) {
      throw new InvalidPayload("the JSON would exceed " + MAX_CHARS + " characters");
    }
    text.append(chars, offset, length);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}

  @Override
  public String toString() {
    return text.toString();
  }
}
