package milena.schemas.core.format;

import java.util.List;
import java.util.Map;

/**
 * A schema's text with everything that it refers to. A parser uses nothing else.
 *
 * @param references the texts of all direct and indirect references by reference name, in an order
 *     in which each follows its own references
 * @param direct the names of each reference's own references; the schema's own are under ""
 */
public record SchemaSource(
    SchemaType type,
    String text,
    Map<String, String> references,
    Map<String, List<String>> direct) {
  public SchemaSource(SchemaType type, String text) {
    this(type, text, Map.of(), Map.of());
  }
}
