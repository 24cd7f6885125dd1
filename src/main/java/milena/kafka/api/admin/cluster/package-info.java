/**
 * This package handles the APIs for brokers, voters, features, reassignments and log directories.
 */
package milena.kafka.api.admin.cluster;
