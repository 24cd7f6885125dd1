/**
 * Commands that write and read records: in topics, in segment files, and as fast as possible for a
 * measurement. {@link milena.cli.client.records.RecordFormat} prints a record, and {@link
 * milena.cli.client.records.InputRecord} reads one.
 */
package milena.cli.client.records;
