package milena.schemas.core.protobuf;

import java.util.List;
import java.util.Locale;

/** The details of the .proto language that printing and compiling share. */
final class ProtoSyntax {

  /** The value of {@code max} in a range of field numbers. */
  static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

  private static final String ESCAPED = "\"\\\n\r\t";
  private static final String ESCAPES = "\"\\nrt";

  private ProtoSyntax() {}

  static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (char c : text.toCharArray()) {
      if (ESCAPED.indexOf(c) >= 0) {
        quoted.append('\\').append(ESCAPES.charAt(ESCAPED.indexOf(c)));
      } else if (c < ' ') {
        quoted.append("\\%03o".formatted((int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }

  /** Returns a field's default JSON name, which is in camel case. */
  static String jsonName(String field) {
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < field.length(); i++) {
      char c = field.charAt(i);
      if (c != '_') {
        name.append(i > 0 && field.charAt(i - 1) == '_' ? Character.toUpperCase(c) : c);
      }
    }
    return name.toString();
  }

  /** Returns the name of the message that holds an entry of a map field. */
  static String entryName(String field) {
    return jsonName("_" + field) + "Entry";
  }

  static String keyword(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  static <T> List<T> only(Class<T> kind, List<?> elements) {
    return elements.stream().filter(kind::isInstance).map(kind::cast).toList();
  }
}
