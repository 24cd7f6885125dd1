/** The command that copies a running cluster into a log directory. */
package milena.cli.client.backup;
