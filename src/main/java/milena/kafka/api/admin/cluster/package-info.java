/** The APIs for the cluster's brokers, voters and features, and for where replicas lie. */
package milena.kafka.api.admin.cluster;
