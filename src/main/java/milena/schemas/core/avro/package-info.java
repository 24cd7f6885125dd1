/**
 * Avro schemas. Avro's Java library parses, prints and compares them. The classes here add limits,
 * normalization, strict validation of data, and conversion to and from plain JSON.
 */
package milena.schemas.core.avro;
