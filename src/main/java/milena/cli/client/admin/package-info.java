/**
 * Commands that show and change what a cluster's operator sets up: topics, settings, access rules,
 * users and quotas. Transactions are here, too.
 */
package milena.cli.client.admin;
