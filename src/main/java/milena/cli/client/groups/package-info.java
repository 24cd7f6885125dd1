/**
 * Contains the commands for groups of all types. {@code describe} shows a {@link
 * milena.lag.GroupLag}, as the console does. {@code redrive} sends a share group's dead letters
 * back ({@code Redrive}).
 */
package milena.cli.client.groups;
