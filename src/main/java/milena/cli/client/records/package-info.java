/**
 * Contains the commands that produce and consume records, inspect segment files, and measure
 * performance. {@link milena.cli.client.records.RecordFormat} prints a record, and {@link
 * milena.cli.client.records.InputRecord} reads one.
 */
package milena.cli.client.records;
