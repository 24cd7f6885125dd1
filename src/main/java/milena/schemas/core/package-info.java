/**
 * The schema registry's state and decisions. A <i>subject</i> is a named list of versions, and each
 * version has the id of its schema.
 *
 * <p>{@link milena.schemas.core.SchemaDecisions} turns a {@link milena.schemas.core.SchemaChange}
 * into records for the topic {@code _schemas}. {@link milena.schemas.core.SchemaLoader} applies the
 * committed records, and produces the immutable {@link milena.schemas.core.SchemaImage} that serves
 * reads. Neither loading nor the image parses a schema: reads that need a parser are in {@link
 * milena.schemas.core.SchemaComparisons}.
 */
package milena.schemas.core;
