/** Tests of mirrors, with Milena and Apache Kafka as sources. */
package milena.it.mirror;
