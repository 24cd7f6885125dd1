/**
 * Contains the internal stages behind {@code javadsl.Processor}: parallel processing by key,
 * retries and dead-letter records. {@link milena.streams.core.KeyedWindow} decides what runs and
 * what is committed.
 */
package milena.streams.processing;
