/** This package serves the metrics of a node and its JVM in Prometheus' text format. */
package milena.http.metrics;
