/**
 * The schema registry, and the validation of produced records.
 *
 * <p>{@code core} holds the state, decisions and formats, {@code runtime} has the actors, {@code
 * api} validates Produce requests, {@code http} serves the REST API and the console's pages, {@code
 * cli} has the commands, and {@code node} adds all this to a broker.
 */
package milena.schemas;
