/** This package exposes a node's metrics over JMX, under the names of Kafka's MBeans. */
package milena.metrics.jmx;
