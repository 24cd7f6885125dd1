/**
 * Builds Kafka's network client from client properties, with TLS, SASL and a limit on the size of
 * responses. Streams use it to reach their brokers, and mirrors to reach their source.
 */
package milena.connection;
