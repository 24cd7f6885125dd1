/**
 * Imports the log directories of a stopped Apache Kafka node in place. Milena uses the same log
 * layout, so the import only reads the KRaft metadata log ({@code KafkaCluster}) and writes a new
 * metadata log ({@code Takeover}).
 */
package milena.node.importing;
