/** These tests run {@code bin/milena} and Kafka's command-line tools against a broker. */
package milena.it.tools;
