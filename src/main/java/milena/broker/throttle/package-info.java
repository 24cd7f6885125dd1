/** Throttles replication between brokers and replica moves between log directories. */
package milena.broker.throttle;
