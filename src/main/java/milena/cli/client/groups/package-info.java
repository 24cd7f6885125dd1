/**
 * Commands for groups of all types. {@code describe} shows a {@link milena.kafka.lag.GroupLag}, as
 * the console does.
 */
package milena.cli.client.groups;
