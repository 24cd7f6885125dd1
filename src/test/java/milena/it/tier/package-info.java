/** These tests cover tiered storage in a directory, in a bucket and through Kafka's plugins. */
package milena.it.tier;
