/**
 * Defines the requests of {@code milena mirror} and of the console. They travel as JSON in tagged
 * fields of two Kafka APIs, whose authorization and change log therefore apply.
 */
package milena.mirror.api;
