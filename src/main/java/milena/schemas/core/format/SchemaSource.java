package milena.schemas.core.format;

import java.util.Map;

/**
 * A schema's text with everything that it refers to. A parser uses nothing else.
 *
 * @param references the texts of all direct and indirect references by reference name, in an order
 *     in which each follows its own references
 */
public record SchemaSource(SchemaType type, String text, Map<String, String> references) {

  public SchemaSource(SchemaType type, String text) {
    this(type, text, Map.of());
  }
}
