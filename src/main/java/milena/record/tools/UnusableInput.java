package milena.record.tools;

import milena.common.ClientText;

/** Rejects a record or a filter that a user has written. The message is meant for that user. */
public final class UnusableInput extends RuntimeException {
  static final int QUOTED_CHARS_MAX = 200;

  public UnusableInput(String message) {
    super(message, null, false, false);
  }

  /** Quotes the start of the input for a message. */
  public static String quoted(Object input) {
    return "'" + ClientText.cut(input.toString(), QUOTED_CHARS_MAX) + "'";
  }
}
