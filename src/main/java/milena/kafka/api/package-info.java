/**
 * This package has the types that all API handlers share. {@link milena.kafka.api.ApiSpec} declares
 * the versions, listeners and limits of each API. The handlers are in the subpackages, by subject.
 * Each implements {@link milena.kafka.api.ApiHandler}, and is listed in the {@code *Wiring} class
 * beside it.
 */
package milena.kafka.api;
