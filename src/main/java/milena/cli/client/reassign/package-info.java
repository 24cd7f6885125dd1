/**
 * Contains the commands that reassign replicas between brokers. {@link
 * milena.cli.client.reassign.ReassignmentPlan} decides which replica goes where, without a client.
 */
package milena.cli.client.reassign;
