/**
 * The interfaces and classes that all API handlers share. The handlers are in the packages below,
 * by subject; each implements {@link milena.kafka.api.ApiHandler}, and has a row in the {@code
 * *Wiring} beside it.
 */
package milena.kafka.api;
