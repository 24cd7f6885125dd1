package milena.schemas.core.avro;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.schemas.core.format.ExactJson;
import milena.schemas.core.format.Format;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.Nesting;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.format.SchemaSource;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaParseException;
import org.apache.avro.util.SchemaResolver;
import org.apache.avro.util.Schemas;

/** Parses Avro schemas. Invalid defaults are accepted, because many existing schemas have them. */
public final class AvroFormat implements Format {

  @Override
  public ParsedSchema parse(SchemaSource source, boolean isNew) {
    Schema.Parser parser =
        new Schema.Parser(isNew ? NameValidator.UTF_VALIDATOR : NameValidator.NO_VALIDATION)
            .setValidateDefaults(false);
    source.references().values().stream().distinct().forEach(text -> parse(parser, text));
    Map<String, Schema> referenced = new HashMap<>(parser.getTypes());
    Schema unresolved = parse(parser, source.text());
    Map<String, Schema> types = parser.getTypes();
    Schema schema = resolve(unresolved, types);
    if (source.text().stripLeading().startsWith("{")) {
      // A reference may define the root type too, but clients cannot parse a schema that is a name.
      referenced.remove(schema.getFullName());
    }
    checkDepth(schema, new HashSet<>(referenced.keySet()), 0);
    return new AvroSchema(schema, List.copyOf(types.values()), print(schema, referenced.values()));
  }

  /**
   * Replaces the placeholders for recursive and forward references, in one pass. The library's
   * usual parse method makes a pass for each known type, which takes minutes for a chain of
   * references.
   */
  @SuppressWarnings("deprecation")
  private static Schema resolve(Schema schema, Map<String, Schema> types) {
    // The visitor copies the types, and would validate them again with this thread's settings.
    NameValidator names = Schema.getNameValidator();
    boolean validatesDefaults = Schema.getValidateDefaults();
    Schema.setNameValidator(NameValidator.NO_VALIDATION);
    Schema.setValidateDefaults(false);
    try {
      var resolver = new SchemaResolver.ResolvingVisitor(types::get);
      Schemas.visit(schema, resolver);
      return resolver.getResolved(schema);
    } finally {
      Schema.setNameValidator(names);
      Schema.setValidateDefaults(validatesDefaults);
    }
  }

  private static Schema parse(Schema.Parser parser, String text) {
    Nesting.checkBrackets(text, Nesting.MAX_VALUE_DEPTH);
    try {
      return parser.parseInternal(text);
    } catch (SchemaParseException e) {
      throw new InvalidSchema(
          e.getCause() instanceof JsonProcessingException json
              ? ExactJson.reasonOf(json)
              : e.getMessage());
    }
  }

  // The method's replacement cannot print referenced types by name.
  @SuppressWarnings("deprecation")
  private static String print(Schema schema, Collection<Schema> referenced) {
    return schema.toString(referenced, false);
  }

  private static void checkDepth(Schema schema, Set<String> seenNames, int depth) {
    if (depth > Nesting.MAX_SCHEMA_DEPTH) {
      throw Nesting.tooDeep();
    }
    switch (schema.getType()) {
      case ARRAY -> checkDepth(schema.getElementType(), seenNames, depth + 1);
      case MAP -> checkDepth(schema.getValueType(), seenNames, depth + 1);
      case UNION -> schema.getTypes().forEach(branch -> checkDepth(branch, seenNames, depth));
      case RECORD -> {
        if (seenNames.add(schema.getFullName())) {
          schema.getFields().forEach(field -> checkDepth(field.schema(), seenNames, depth + 1));
        }
      }
      default -> {}
    }
  }
}
