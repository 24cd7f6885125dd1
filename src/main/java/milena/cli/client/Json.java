package milena.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.stream.Collectors;
import milena.common.ClientText;

/**
 * Reads and writes JSON made of maps, lists and plain values. It also escapes the control
 * characters that JSON allows in strings, since terminals obey some.
 */
public final class Json {
  /** Numbers keep all their digits, and null fields stay. */
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private Json() {}

  /** An empty object, whose fields keep their order. */
  public static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  /** Formats a command's result on several lines. */
  public static String pretty(Object value) {
    try {
      return MAPPER
          .writerWithDefaultPrettyPrinter()
          .writeValueAsString(value)
          .lines()
          .map(ClientText::escaped)
          .collect(Collectors.joining("\n"));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Formats a record on one line. */
  public static String line(Object value) {
    try {
      return ClientText.escaped(MAPPER.writeValueAsString(value));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /**
   * @throws CommandFailure when it is no JSON
   */
  public static JsonNode read(byte[] text, String what) {
    try {
      JsonNode node = MAPPER.readTree(text);
      if (!node.isObject()) {
        throw new CommandFailure(what + " is not a JSON object.");
      }
      return node;
    } catch (JsonProcessingException e) {
      throw new CommandFailure(what + " is not valid JSON: " + e.getOriginalMessage());
    } catch (IOException | NumberFormatException e) {
      throw new CommandFailure(what + " is not valid JSON: " + e.getMessage());
    }
  }
}
