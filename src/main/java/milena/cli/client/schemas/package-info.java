/**
 * Implements {@code milena schemas}, which works with any registry that has Confluent's REST API.
 * {@link milena.cli.client.schemas.OutputDecoder} and {@link
 * milena.cli.client.schemas.InputEncoder} convert records to and from JSON for {@code consume} and
 * {@code produce}.
 */
package milena.cli.client.schemas;
