package milena.schemas.core.format;

/** The parser of one schema type. It never opens a file or a connection. */
public interface Format {

  /**
   * Parses a schema and links it with its references.
   *
   * @param isNew whether to apply the checks that another registry may have omitted for a stored
   *     schema
   * @throws InvalidSchema if the schema is invalid or exceeds a limit
   */
  ParsedSchema parse(SchemaSource source, boolean isNew);
}
