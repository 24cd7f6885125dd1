package milena.schemas.core;

import java.util.Objects;
import milena.common.FormatLibraries;
import milena.schemas.core.avro.AvroFormat;
import milena.schemas.core.format.Format;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.Nesting;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.format.SchemaSource;
import milena.schemas.core.format.SchemaType;
import milena.schemas.core.json.JsonSchemaFormat;
import milena.schemas.core.protobuf.ProtobufFormat;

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
              .formatted(source.type(), FormatLibraries.valueOf(source.type().name()).artifacts));
    }
  }

  private static Format formatOf(SchemaType type) {
    return switch (type) {
      case AVRO -> new AvroFormat();
      case JSON -> new JsonSchemaFormat();
      case PROTOBUF -> new ProtobufFormat();
    };
  }
}
