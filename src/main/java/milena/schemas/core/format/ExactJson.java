package milena.schemas.core.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ValueNode;
import java.math.BigDecimal;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads one JSON value of limited size, and keeps the digits of its numbers. */
public final class ExactJson {

  /** A tree takes up to 50 bytes of heap for each token. */
  private static final int MAX_TOKENS = 1_000_000;

  public static final ObjectReader READER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(Nesting.MAX_VALUE_DEPTH)
                          .maxTokenCount(MAX_TOKENS)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .nodeFactory(new LimitedExponents())
          .build()
          .readerFor(JsonNode.class);

  private ExactJson() {}

  /** Parses the text, or throws the exception that the caller makes of the reason. */
  public static JsonNode read(String text, Function<String, RuntimeException> failure) {
    try {
      return READER.readValue(text);
    } catch (JsonProcessingException e) {
      throw failure.apply(reasonOf(e));
    } catch (NumberFormatException e) {
      throw failure.apply(e.getMessage());
    }
  }

  /** Describes a syntax error. The description can quote the text. */
  public static String reasonOf(JsonProcessingException e) {
    String where = e.getLocation() == null ? "" : " at " + e.getLocation().offsetDescription();
    return "malformed JSON" + where + ": " + e.getOriginalMessage();
  }

  /** Returns a copy in which the keys of all objects are sorted. */
  public static JsonNode sorted(JsonNode node) {
    if (node.isArray()) {
      ArrayNode items = JsonNodeFactory.instance.arrayNode();
      node.forEach(item -> items.add(sorted(item)));
      return items;
    }
    if (node.isObject()) {
      Map<String, JsonNode> members = new TreeMap<>();
      node.properties().forEach(member -> members.put(member.getKey(), sorted(member.getValue())));
      return JsonNodeFactory.instance.objectNode().setAll(members);
    }
    return node;
  }

  /** Rejects numbers such as 1e999999999, on which exact arithmetic would take hours. */
  private static final class LimitedExponents extends JsonNodeFactory {

    private static final int MAX_EXPONENT = 1000;

    @Override
    public ValueNode numberNode(BigDecimal number) {
      if (Math.abs((long) number.scale()) > MAX_EXPONENT) {
        throw new NumberFormatException("a number's exponent exceeds " + MAX_EXPONENT);
      }
      return super.numberNode(number);
    }
  }
}
