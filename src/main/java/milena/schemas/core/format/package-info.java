/**
 * What Avro, JSON Schema and Protobuf have in common, free of their optional libraries.
 *
 * <p>A {@link milena.schemas.core.format.Format} turns a {@link
 * milena.schemas.core.format.SchemaSource} into a {@link milena.schemas.core.format.ParsedSchema},
 * which prints itself, checks compatibility, and validates and converts data. {@link
 * milena.schemas.core.format.Framing} finds the schema id in a record.
 */
package milena.schemas.core.format;
