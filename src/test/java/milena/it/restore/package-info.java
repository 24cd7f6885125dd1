/** These tests restore clusters from backups and buckets, and import Apache Kafka's data. */
package milena.it.restore;
