/**
 * Reads a partition from its log start on, whether the records lie on this disk or in the store.
 * {@link milena.broker.reading.UnifiedLog} tries once and never waits for the store; {@link
 * milena.broker.reading.RetryingRead} repeats a read until the store has delivered.
 */
package milena.broker.reading;
