/** Contains the commands that show a cluster's nodes and quorum, and check its health. */
package milena.cli.client.cluster;
