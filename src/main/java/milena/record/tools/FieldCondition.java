package milena.record.tools;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * Requires a field of a JSON value to equal a text or a number.
 *
 * @param path names and array indexes, separated by dots
 * @param number {@code wanted} as a number, or null
 */
record FieldCondition(String path, String wanted, BigDecimal number) {
  private static final JsonFactory JSON = new JsonFactory();

  /** The operators and paths of other query languages would find nothing, and not say why. */
  private static final Pattern FOREIGN = Pattern.compile("^(\\$?\\.|$)|\\[|[.!<>~\\s]$");

  static FieldCondition parse(String text) {
    String[] parts = text.split("=", 2);
    if (parts.length < 2 || FOREIGN.matcher(parts[0]).find() || parts[1].startsWith("=")) {
      throw new UnusableInput(
          UnusableInput.quoted(text)
              + " is not a field filter. Write FIELD=VALUE, such as state=paid or items.0.name=tea.");
    }
    return new FieldCondition(parts[0], parts[1], numberOrNull(parts[1]));
  }

  private static BigDecimal numberOrNull(String text) {
    try {
      return new BigDecimal(text);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** A tombstone, or a value that is not JSON, has no fields. */
  boolean holdsFor(ByteBuffer value) {
    if (value == null) {
      return false;
    }
    try (JsonParser json = JSON.createParser(new ByteBufferBackedInputStream(value.duplicate()))) {
      return json.nextToken() != null && holdsBelow(json, path);
    } catch (IOException | NumberFormatException e) {
      return false;
    }
  }

  /** Compares names with the start of the path, because a name may contain dots itself. */
  private boolean holdsBelow(JsonParser json, String rest) throws IOException {
    if (!json.currentToken().isStructStart()) {
      return false;
    }
    for (int index = 0; !json.nextToken().isStructEnd(); index++) {
      String name = Integer.toString(index);
      if (json.hasToken(JsonToken.FIELD_NAME)) {
        name = json.currentName();
        json.nextToken();
      }
      if (rest.equals(name)
          ? isWanted(json)
          : rest.startsWith(name + ".") && holdsBelow(json, rest.substring(name.length() + 1))) {
        return true;
      }
      json.skipChildren();
    }
    return false;
  }

  private boolean isWanted(JsonParser json) throws IOException {
    JsonToken token = json.currentToken();
    if (token.isNumeric()) {
      return number != null && number.compareTo(json.getDecimalValue()) == 0;
    }
    return token.isScalarValue() && wanted.equals(json.getText())
        || token == JsonToken.VALUE_STRING && wanted.equals('"' + json.getText() + '"');
  }
}
