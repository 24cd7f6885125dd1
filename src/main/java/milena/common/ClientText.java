package milena.common;

/** Limits the length of client-supplied names, and escapes them for logs and terminals. */
public final class ClientText {
  /**
   * The longest name that a client can give to anything. Frameworks make names of a thousand
   * characters. Earlier releases and Apache Kafka may have stored longer ones.
   */
  public static final int NAME_CHARS_MAX = 4096;

  private ClientText() {}

  /**
   * Escapes control characters, line separators and bidirectional marks in Java's notation.
   * Backslashes stay as they are, so escaping twice is harmless.
   *
   * @param text null gives "null"
   */
  public static String escaped(String text) {
    if (text == null || text.chars().noneMatch(ClientText::isControl)) {
      return String.valueOf(text);
    }
    StringBuilder shown = new StringBuilder();
    for (char each : text.toCharArray()) {
      switch (each) {
        case '\n' -> shown.append("\\n");
        case '\r' -> shown.append("\\r");
        case '\t' -> shown.append("\\t");
        default -> shown.append(isControl(each) ? "\\u%04x".formatted((int) each) : each);
      }
    }
    return shown.toString();
  }

  /** Shortens a text to this length, with dots at its end; null stays null. */
  public static String cut(String text, int charsMax) {
    return text == null || text.length() <= charsMax
        ? text
        : text.substring(0, charsMax - 3) + "...";
  }

  private static boolean isControl(int c) {
    return Character.isISOControl(c) || c >= 0x2028 && c <= 0x202e || c >= 0x2066 && c <= 0x2069;
  }
}
