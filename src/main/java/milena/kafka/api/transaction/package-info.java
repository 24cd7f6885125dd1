/**
 * This package handles the APIs for producer ids and transactions. {@link milena.kafka.transaction}
 * connects the handlers to the coordinators.
 */
package milena.kafka.api.transaction;
