/**
 * What Avro, JSON Schema and Protobuf have in common, free of their optional libraries.
 *
 * <p>A {@link milena.schema.format.Format} turns a {@link milena.schema.format.SchemaSource} into a
 * {@link milena.schema.format.ParsedSchema}, which prints itself, checks compatibility, and
 * validates and converts data. {@link milena.schema.format.Framing} finds the schema id in a
 * record.
 */
package milena.schema.format;
