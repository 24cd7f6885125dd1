/**
 * The schema registry, and the validation of produced records.
 *
 * <p>{@code core} holds the state, decisions and formats, {@code api} validates Produce requests,
 * {@code http} serves the REST API and the console's page, {@code cli} has the commands, and {@code
 * node} adds all this to a broker. The two actors are in {@code milena.broker.schema}, because
 * released nodes know their messages by class name.
 */
package milena.schemas;
