/**
 * The messages that the schema registry's actors send between nodes. They belong to {@code
 * milena.schemas}, but can't move there: Akka sends a message's class name, and released nodes know
 * only these names.
 */
package milena.broker.schema;
