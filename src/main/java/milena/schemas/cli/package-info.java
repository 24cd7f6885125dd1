/**
 * Implements {@code milena schemas}, which works with any registry that has Confluent's REST API.
 * {@link milena.schemas.cli.OutputDecoder} and {@link milena.schemas.cli.InputEncoder} convert
 * records to and from JSON for {@code consume} and {@code produce}.
 */
package milena.schemas.cli;
