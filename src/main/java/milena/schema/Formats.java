package milena.schema;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import milena.schema.avro.AvroFormat;
import milena.schema.format.Format;
import milena.schema.format.InvalidSchema;
import milena.schema.format.Nesting;
import milena.schema.format.ParsedSchema;
import milena.schema.format.SchemaSource;
import milena.schema.format.SchemaType;
import milena.schema.json.JsonSchemaFormat;
import milena.schema.protobuf.ProtobufFormat;

/** Parses schemas of any type. A format's optional libraries are loaded on its first use. */
public final class Formats {

  private Formats() {}

  /**
   * Parses a schema that a client wants to register.
   *
   * @throws InvalidSchema if it is invalid, exceeds a limit, or needs a missing library
   */
  public static ParsedSchema parseNew(SchemaSource source) {
    return parse(source, true);
  }

  /** Like {@link #parseNew}, but tolerates what another registry may have accepted. */
  public static ParsedSchema parseStored(SchemaSource source) {
    return parse(source, false);
  }

  /** Returns the Maven artifacts that a format needs and the class path lacks. Loads no class. */
  public static List<String> missingLibraries(SchemaType type) {
    return librariesOf(type).entrySet().stream()
        .filter(library -> Formats.class.getResource(library.getValue() + ".class") == null)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private static ParsedSchema parse(SchemaSource source, boolean isNew) {
    if (source.text() == null || source.text().isBlank()) {
      throw new InvalidSchema("the schema is empty");
    }
    try {
      return formatOf(source.type()).parse(source, isNew);
    } catch (InvalidSchema e) {
      throw e;
    } catch (RuntimeException e) {
      // The libraries report invalid input with many kinds of exceptions.
      throw new InvalidSchema(Objects.toString(e.getMessage(), e.toString()));
    } catch (StackOverflowError e) {
      // The libraries follow chains of named types recursively, even if the text is flat.
      throw Nesting.tooDeep();
    } catch (NoClassDefFoundError e) {
      throw new InvalidSchema(
          "%s schemas need a library that is not on the class path: add %s, with dependencies"
              .formatted(
                  source.type(),
                  String.join(", ", new TreeSet<>(librariesOf(source.type()).keySet()))));
    }
  }

  private static Format formatOf(SchemaType type) {
    return switch (type) {
      case AVRO -> new AvroFormat();
      case JSON -> new JsonSchemaFormat();
      case PROTOBUF -> new ProtobufFormat();
    };
  }

  /** Maps each artifact to one of its classes. */
  private static Map<String, String> librariesOf(SchemaType type) {
    return switch (type) {
      case AVRO -> Map.of("org.apache.avro:avro", "/org/apache/avro/Schema");
      case JSON ->
          Map.of("com.networknt:json-schema-validator", "/com/networknt/schema/SchemaRegistry");
      case PROTOBUF ->
          Map.of(
              "com.google.protobuf:protobuf-java", "/com/google/protobuf/DynamicMessage",
              "com.google.protobuf:protobuf-java-util", "/com/google/protobuf/util/JsonFormat",
              "com.squareup.wire:wire-schema-jvm", "/com/squareup/wire/schema/Location");
    };
  }
}
