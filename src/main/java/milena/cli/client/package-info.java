/**
 * Provides options, output, error handling and lookups for the commands that work with any Kafka
 * cluster. The commands are in the packages below, by subject.
 *
 * <p>The commands use Kafka's own client. A {@link milena.cli.client.ClientCommand} collects a
 * result and prints it once, as a table of {@link milena.cli.client.ResultTable} or with {@code
 * --json} as JSON.
 *
 * <p>Results go to standard output, progress and errors to standard error. Exit codes: 0 success, 1
 * failure or a problem found, 2 wrong command line.
 */
package milena.cli.client;
