/** Contains the commands for topics, configs, ACLs, users, quotas and transactions. */
package milena.cli.client.admin;
