/**
 * The stages behind {@code javadsl.Processor}: parallel processing by key, retries and dead-letter
 * records. For internal use. {@link milena.streams.core.KeyedWindow} decides what runs and what is
 * committed.
 */
package milena.streams.processing;
