package milena.schemas.core.format;

/** The limits on nesting, which protect the stack from recursive parsers. */
public final class Nesting {

  /** The deepest nesting of types in a schema. */
  public static final int MAX_SCHEMA_DEPTH = 100;

  /** The deepest nesting of values in JSON text or Avro data. One type takes several levels. */
  public static final int MAX_VALUE_DEPTH = 500;

  private Nesting() {}

  /**
   * Limits the open brackets in JSON or .proto text, outside of strings and comments.
   *
   * @return the number of outermost blocks
   */
  public static int checkBrackets(String text, int maxDepth) {
    int blocks = 0;
    int depth = 0;
    for (int at = 0; at < text.length(); at++) {
      switch (text.charAt(at)) {
        case '{', '[', '<' -> blocks += depth++ == 0 ? 1 : 0;
        case '}', ']', '>' -> depth--;
        case '"', '\'' -> at = endOfString(text, at);
        case '/' -> at = endOfComment(text, at);
        default -> {}
      }
      if (depth > maxDepth) {
        throw tooDeep();
      }
    }
    return blocks;
  }

  public static InvalidSchema tooDeep() {
    return new InvalidSchema("nested more than " + MAX_SCHEMA_DEPTH + " levels deep");
  }

  private static int endOfString(String text, int start) {
    int at = start + 1;
    while (at < text.length() && text.charAt(at) != text.charAt(start)) {
      at += text.charAt(at) == '\\' ? 2 : 1;
    }
    return at;
  }

  private static int endOfComment(String text, int start) {
    boolean isLine = text.startsWith("//", start);
    if (!isLine && !text.startsWith("/*", start)) {
      return start;
    }
    String end = isLine ? "\n" : "*/";
    int at = text.indexOf(end, start + 2);
    return at < 0 ? text.length() : at + end.length() - 1;
  }
}
