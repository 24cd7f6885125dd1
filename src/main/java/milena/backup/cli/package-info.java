/**
 * Implements {@code milena backup}, which copies a running cluster into a directory with the layout
 * of a log directory.
 */
package milena.backup.cli;
